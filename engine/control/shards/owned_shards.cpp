#include "engine/control/shards/ownership_core.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

// Plans say which shards they have changed. False, and nothing is done, where any other entry came
// behind `known`, or a plan is forgotten already.
bool followPlans(const AssignmentState& assignment, LogIndex known,
                 std::map<NodeId, std::vector<ShardId>>& byNode)
{
    const auto isNew = [known](const PlanRecord& plan) { return plan.index > known; };
    const auto many = static_cast<LogIndex>(std::ranges::count_if(assignment.plans, isNew));
    if (known == 0 || known + many != assignment.version) return false;
    for (const PlanRecord& plan : assignment.plans) {
        if (!isNew(plan)) continue;
        for (const ShardAssignment& was : plan.before)
            std::erase(byNode[was.node], was.shard);
        for (const ShardAssignment& is : plan.after) {
            std::vector<ShardId>& shards = byNode[is.node];
            shards.insert(std::ranges::lower_bound(shards, is.shard), is.shard);
        }
    }
    return true;
}

}  // namespace

const std::vector<ShardId>& OwnedShards::by(NodeId node, const AssignmentState& assignment)
{
    const LogIndex known = std::exchange(version, assignment.version);
    if (known != version && !followPlans(assignment, known, byNode)) {
        for (auto& [id, shards] : byNode)
            shards.clear();
        for (const auto& [id, shard] : assignment.shards)
            byNode[shard.node].push_back(id);
    }
    return byNode[node];
}

}  // namespace foreshard
