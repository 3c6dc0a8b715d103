#include "ui/board/move_plan.h"

#include "ui/bridge/partition_texts.h"
#include "ui/bridge/shard_names.h"
#include "ui/theme/formatting.h"

#include <QCoreApplication>
#include <QStringList>

#include <algorithm>

namespace foreshard::ui {
namespace {

QString tr(const char* text) { return QCoreApplication::translate("move_plan", text); }

MovePlan withEffect(MovePlan plan, const ClusterSnapshot& snapshot,
                    const ClusterPlanCommand& staged)
{
    const ClusterPlanCommand all = joinSteps(staged, plan.command());
    PlanEffect effect = planEffect(snapshot, all.steps, all.partitions);
    plan.changes = std::move(effect.changes);
    plan.replayRecords = effect.replayRecords;
    plan.pauseMs = effect.pauseMs;
    plan.target = nodeName(snapshot, plan.to);
    const NodeSnapshot* target = itemWithId(snapshot.nodes, plan.to);
    if (target == nullptr) {
        plan.obstacle = tr("%1 does not exist").arg(plan.target);
    } else if (target->state == NodeState::kDead) {
        plan.obstacle = tr("%1 is down: choose another column").arg(plan.target);
    } else if (target->state == NodeState::kStarting) {
        plan.obstacle = tr("%1 is not running yet").arg(plan.target);
    } else if (plan.shards.empty() && plan.partitions.empty()) {
        plan.obstacle = tr("already on %1").arg(plan.target);
    }
    return plan;
}

}  // namespace

const NodeChange* MovePlan::changeOf(NodeId node) const
{
    const auto found = std::find_if(changes.begin(), changes.end(),
                                    [node](const NodeChange& one) { return one.node == node; });
    return found == changes.end() ? nullptr : &*found;
}

ClusterPlanCommand joinSteps(ClusterPlanCommand plan, const ClusterPlanCommand& added)
{
    for (const PlanStep& step : added.steps) {
        std::erase_if(plan.steps, [&step](const PlanStep& one) {
            return one.shard == step.shard && one.kind == step.kind;
        });
        plan.steps.push_back(step);
    }
    for (const PartitionStep& step : added.partitions) {
        std::erase_if(plan.partitions, [&](auto& one) { return one.partition == step.partition; });
        plan.partitions.push_back(step);
    }
    return plan;
}

MovePlan planMove(const ClusterSnapshot& snapshot, const std::vector<ShardId>& shards, NodeId to,
                  const ClusterPlanCommand& staged)
{
    MovePlan plan;
    plan.to = to;
    QStringList numbers;
    for (const ShardId id : shards) {
        const ShardSnapshot* shard = itemWithId(snapshot.shards, id);
        if (shard == nullptr || shard->node == to) continue;
        plan.shards.push_back(id);
        numbers.append(shardNumber(snapshot, id));
    }
    plan.subject = numbers.join(QStringLiteral(", "));
    return withEffect(std::move(plan), snapshot, staged);
}

MovePlan planPartitionMove(const ClusterSnapshot& snapshot, const PartitionStep& step,
                           const ClusterPlanCommand& staged)
{
    MovePlan plan;
    plan.to = step.to;
    plan.subject = partitionTitle(snapshot, step.partition);
    if (ownerNode(snapshot, step.partition) != step.to) plan.partitions = {step};
    return withEffect(std::move(plan), snapshot, staged);
}

QString movePlanText(const MovePlan& plan)
{
    if (!plan.possible()) return plan.obstacle;
    if (QString warning = loadWarning(plan.changes); !warning.isEmpty()) return warning;
    QStringList parts;
    for (const NodeChange& change : plan.changes)
        parts.append(nodeChangeText(change));
    if (plan.pauseMs > 0)
        parts.append(tr("pause about %1").arg(formatMillis(static_cast<double>(plan.pauseMs))));
    if (plan.partitions.empty())
        parts.append(tr("replays %1 records").arg(formatCount(plan.replayRecords)));
    return QStringLiteral("%1 \u2192 %2: %3")
        .arg(plan.subject, plan.target, parts.join(QStringLiteral(", ")));
}

QString moveChoiceText(const MovePlan& plan)
{
    const NodeChange* change = plan.changeOf(plan.to);
    if (!plan.possible() || change == nullptr) return plan.target + u'\t' + plan.obstacle;
    return QStringLiteral("%1\t%2 \u2192 %3")
        .arg(plan.target, formatPercent(change->before), formatPercent(change->after));
}

}  // namespace foreshard::ui
