#pragma once
// What a move would do, from one snapshot: the forecast shown while a card hovers over a node.
// Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/commands/plan_effect.h"

#include <QString>

#include <cstdint>
#include <vector>

namespace foreshard::ui {

struct MovePlan {
    std::vector<ShardId> shards;  // those that would really move
    NodeId to;
    std::vector<NodeChange> changes;  // by node
    std::uint64_t replayRecords = 0;  // behind the newest checkpoints: what the target replays
    QString obstacle;                 // why it cannot be, in words; empty: it can
    std::vector<PartitionStep> partitions;  // that would move instead of shards; at most one
    std::int64_t pauseMs = 0;               // 0: unknown
    QString subject;                        // "17, 18" or "Partition 2"
    QString target;                         // the name of `to`

    ClusterPlanCommand command() const { return {moveSteps(shards, to), partitions}; }
    bool possible() const { return obstacle.isEmpty(); }
    const NodeChange* changeOf(NodeId node) const;
};

// Shards already on `to` are left out; unknown ones too. The changes include those of `staged`.
MovePlan planMove(const ClusterSnapshot& snapshot, const std::vector<ShardId>& shards, NodeId to,
                  const ClusterPlanCommand& staged = {});
MovePlan planPartitionMove(const ClusterSnapshot& snapshot, const PartitionStep& step,
                           const ClusterPlanCommand& staged = {});

inline std::size_t stepCount(const ClusterPlanCommand& plan)
{
    return plan.steps.size() + plan.partitions.size();
}
// A step of `added` replaces the earlier steps of its kind for the same shard or partition.
ClusterPlanCommand joinSteps(ClusterPlanCommand plan, const ClusterPlanCommand& added);

// "17 -> node 2: node 0 62 -> 48 %, node 2 31 -> 45 %, replays 8 120 records", with real arrows.
QString movePlanText(const MovePlan& plan);
// For a menu: the target, and its load before and after or the obstacle.
QString moveChoiceText(const MovePlan& plan);

}  // namespace foreshard::ui
