#include "engine/control/log/unsettled.h"

namespace foreshard {

std::set<ShardId> unsettledShards(const ControlState& state)
{
    std::set<ShardId> unsettled;
    const auto& all = state.assignment.shards;
    for (const auto& [id, shard] : all) {
        const bool born = isBorn(state, shard);
        if (shard.into.there() || !born || !isThroughSeam(state, shard)) unsettled.insert(id);
        if (shard.into.there() && all.contains(shard.into.shard))
            unsettled.insert(shard.into.shard);
        if (!born && all.contains(shard.parent.shard)) unsettled.insert(shard.parent.shard);
    }
    return unsettled;
}

}  // namespace foreshard
