#include "engine/cluster/partition/log/replay_limit.h"

namespace foreshard::partition_log {

bool ReplayLimit::admitsBatches(const Summary& summary, const ControlState& state, Instant now)
{
    const std::uint64_t most = options_.replayBytesMax ? options_.replayBytesMax() : 0;
    const std::uint64_t end = summary.end.bytes;
    const auto fits = [&](std::uint64_t from) { return most == 0 || end - from <= most; };
    if (!fits(covered_)) covered_ = end - summary.bytesAbove(Floors(state).required);
    if (fits(covered_) || (waitsSince_ && now - *waitsSince_ >= kDelayMax)) {
        waitsSince_.reset();
        return true;
    }
    if (!waitsSince_) waitsSince_ = now;
    if (requested_ <= covered_ || !fits(requested_)) {
        requested_ = end;
        if (options_.requestCheckpoints) options_.requestCheckpoints();
    }
    return false;
}

}  // namespace foreshard::partition_log
