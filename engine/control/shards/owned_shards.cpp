#include "engine/control/shards/ownership_core.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

void notePlainEpoch(const ShardAssignment& shard, std::vector<Epoch>& epochs)
{
    epochs.resize(std::max(epochs.size(), std::size_t{shard.shard.value} + 1));
    epochs[shard.shard.value] = shard.slotsSince == Epoch{} ? shard.epoch : Epoch{};
}

// Plans say which shards they have changed. False, and nothing is done, where any other entry came
// behind `known`, or a plan is forgotten already.
bool followPlans(const AssignmentState& assignment, LogIndex known,
                 std::map<NodeId, std::vector<ShardId>>& byNode, std::vector<Epoch>& epochs)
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
            const auto now = assignment.shards.find(is.shard);
            notePlainEpoch(now == assignment.shards.end() ? is : now->second, epochs);
        }
    }
    return true;
}

}  // namespace

const std::vector<ShardId>& OwnedShards::by(NodeId node, const AssignmentState& assignment)
{
    const LogIndex known = std::exchange(version, assignment.version);
    if (known != version && !followPlans(assignment, known, byNode, plainEpochs)) {
        for (auto& [id, shards] : byNode)
            shards.clear();
        for (const auto& [id, shard] : assignment.shards) {
            byNode[shard.node].push_back(id);
            notePlainEpoch(shard, plainEpochs);
        }
    }
    return byNode[node];
}

std::vector<ShardId> OwnedShards::toReconcile(const NodeReport& report,
                                              const AssignmentState& assignment,
                                              const std::function<bool(ShardId)>& isAlwaysWanted)
{
    const std::vector<ShardId>& owned = by(report.node, assignment);
    std::vector<ShardId> open;
    auto next = owned.begin();
    for (const NodeShardReport& entry : report.shards) {
        while (next != owned.end() && *next < entry.shard)
            open.push_back(*next++);
        const bool owns = next != owned.end() && *next == entry.shard;
        if (owns) ++next;
        const bool agrees = owns && !entry.unborn && entry.epoch != Epoch{}
                            && entry.epoch == plainEpochs.at(entry.shard.value);
        if (!agrees || isAlwaysWanted(entry.shard)) open.push_back(entry.shard);
    }
    open.insert(open.end(), next, owned.end());
    std::ranges::sort(open);
    open.erase(std::unique(open.begin(), open.end()), open.end());
    return open;
}

}  // namespace foreshard
