#include "engine/control/view/interval_comparison.h"

#include <algorithm>
#include <cmath>
#include <map>

namespace foreshard {

void IntervalComparison::notePeak(Instant now, std::span<const Shard> shards)
{
    std::map<NodeId, Peak> nodes;
    for (const Shard& shard : shards) {
        Peak& node = nodes[shard.node];
        node.load += shard.load;
        node.replay += shard.load * shard.intervalSeconds;
    }
    if (peaks_.empty() || now - peaks_.back().since >= 1min) peaks_.push_back({now});
    while (now - peaks_.front().since > 60min)
        peaks_.pop_front();
    Peak& minute = peaks_.back();
    for (const auto& [id, node] : nodes) {
        minute.load = std::max(minute.load, node.load);
        minute.replay = std::max(minute.replay, node.replay);
    }
}

void IntervalComparison::update(Instant now, std::span<const Shard> shards,
                                const CheckpointCosts& costs)
{
    notePeak(now, shards);
    gain_ = {};
    const double load = std::ranges::max(peaks_, {}, &Peak::load).load;
    if (load <= 0) return;
    const double single = std::ranges::max(peaks_, {}, &Peak::replay).replay / load;
    gain_.singleIntervalMs = static_cast<std::uint32_t>(std::llround(single * 1000));
    std::map<NodeId, Peak> nodes;
    for (const Shard& shard : shards) {
        Peak& node = nodes[shard.node];
        node.load += shard.load;
        node.replay += shard.load * shard.intervalSeconds;
        gain_.replayMs = std::max(gain_.replayMs, 1000 * node.replay);
        gain_.singleReplayMs = std::max(gain_.singleReplayMs, 1000 * node.load * single);
        // A shard without new records skips its checkpoint.
        gain_.checkpointsPerSecond += std::min(shard.recordsPerSecond, 1 / shard.intervalSeconds);
        gain_.singleCheckpointsPerSecond += std::min(shard.recordsPerSecond, 1 / single);
        gain_.bytesPerSecond +=
            costs.bytesPerSecond(shard.id, shard.recordsPerSecond, shard.intervalSeconds)
                .value_or(0);
        gain_.singleBytesPerSecond +=
            costs.bytesPerSecond(shard.id, shard.recordsPerSecond, single).value_or(0);
    }
}

}  // namespace foreshard
