#include "engine/server/generation/catch_up_watch.h"

#include <algorithm>
#include <utility>

namespace foreshard {

bool CatchUpWatch::hasCaughtUp(const ClusterSnapshot& status)
{
    constexpr std::int64_t kCaughtUpLagMs = 2'000;
    const SourceSight& sight = status.source.sight;
    const std::optional<SourceSnapshot> previous = std::exchange(previous_, status.source);
    const auto lags = [](const PartitionSnapshot& row) { return row.lagMs > kCaughtUpLagMs; };
    const bool isReady = previous && sight.waitingFor.empty()
                         && sight.partCount == previous->sight.partCount
                         && std::ranges::none_of(status.partitions, lags);
    const bool rests =
        isReady && sight.unit == "bytes" && status.source.bytesIn == previous->bytesIn;
    looksWithoutProgress_ = rests ? looksWithoutProgress_ + 1 : 0;
    if (!isReady) return false;
    const std::vector<SourcePart>& earlier = previous->sight.parts;
    return std::ranges::all_of(sight.parts, [&](const SourcePart& part) {
        const auto known = std::ranges::find(earlier, part.name, &SourcePart::name);
        if (part.position >= (known == earlier.end() ? part.end : known->end)) return true;
        // A file may end with an unfinished line. But a busy worker also repeats its status.
        const bool hasRows = part.state == "reading" || part.state == "queued";
        return looksWithoutProgress_ >= (hasRows ? kHeldBackLooks : 1);
    });
}

}  // namespace foreshard
