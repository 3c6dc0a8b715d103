#include "engine/storage/control_log/unsettled.h"

namespace foreshard {
namespace {

void addIfUnsettled(const ControlState& state, const ShardAssignment& shard,
                    std::set<ShardId>& unsettled)
{
    const auto& all = state.assignment.shards;
    const bool born = isBorn(state, shard);
    if (shard.into.there() || !born || !isThroughSeam(state, shard)) unsettled.insert(shard.shard);
    if (shard.into.there() && all.contains(shard.into.shard)) unsettled.insert(shard.into.shard);
    if (!born && all.contains(shard.parent.shard)) unsettled.insert(shard.parent.shard);
}

}  // namespace

std::set<ShardId> unsettledShards(const ControlState& state)
{
    std::set<ShardId> unsettled;
    for (const auto& [id, shard] : state.assignment.shards)
        addIfUnsettled(state, shard, unsettled);
    return unsettled;
}

std::set<ShardId> unsettledByRecentPlans(const ControlState& state)
{
    const auto& all = state.assignment.shards;
    if (all.size() <= 4 * state.assignment.plans.size()) return unsettledShards(state);
    std::set<ShardId> unsettled;
    for (const PlanRecord& plan : state.assignment.plans) {
        for (const ShardAssignment& changed : plan.after)
            if (const auto shard = all.find(changed.shard); shard != all.end())
                addIfUnsettled(state, shard->second, unsettled);
    }
    return unsettled;
}

}  // namespace foreshard
