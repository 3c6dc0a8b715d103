#include "ui/board/move_plan.h"

#include "ui/theme/formatting.h"

#include <QCoreApplication>
#include <QStringList>

#include <algorithm>

namespace foreshard::ui {
namespace {

QString tr(const char* text) { return QCoreApplication::translate("move_plan", text); }

}  // namespace

const NodeChange* MovePlan::changeOf(NodeId node) const
{
    const auto found = std::find_if(changes.begin(), changes.end(),
                                    [node](const NodeChange& one) { return one.node == node; });
    return found == changes.end() ? nullptr : &*found;
}

std::vector<PlanStep> joinSteps(std::vector<PlanStep> steps, const std::vector<PlanStep>& added)
{
    for (const PlanStep& step : added) {
        std::erase_if(steps, [&step](const PlanStep& one) {
            return one.shard == step.shard && one.kind == step.kind;
        });
        steps.push_back(step);
    }
    return steps;
}

MovePlan planMove(const ClusterSnapshot& snapshot, const std::vector<ShardId>& shards, NodeId to,
                  const std::vector<PlanStep>& staged)
{
    MovePlan plan;
    plan.to = to;
    for (const ShardId id : shards) {
        const ShardSnapshot* shard = itemWithId(snapshot.shards, id);
        if (shard != nullptr && shard->node != to) plan.shards.push_back(id);
    }
    PlanEffect effect = planEffect(snapshot, joinSteps(staged, moveSteps(plan.shards, to)));
    plan.changes = std::move(effect.changes);
    plan.replayRecords = effect.replayRecords;
    const NodeSnapshot* target = itemWithId(snapshot.nodes, to);
    if (target == nullptr) {
        plan.obstacle = tr("%1 does not exist").arg(nodeName(to));
    } else if (target->state == NodeState::kDead) {
        plan.obstacle = tr("%1 is down: choose another node").arg(nodeName(to));
    } else if (target->state == NodeState::kStarting) {
        plan.obstacle = tr("%1 is not running yet").arg(nodeName(to));
    } else if (plan.shards.empty()) {
        plan.obstacle = tr("already on %1").arg(nodeName(to));
    }
    return plan;
}

QString movePlanText(const MovePlan& plan)
{
    if (!plan.possible()) return plan.obstacle;
    if (QString warning = loadWarning(plan.changes); !warning.isEmpty()) return warning;
    QStringList ids;
    for (const ShardId shard : plan.shards)
        ids.append(QString::number(shard.value));
    QStringList parts;
    for (const NodeChange& change : plan.changes)
        parts.append(nodeChangeText(change));
    parts.append(tr("replays %1 records").arg(formatCount(plan.replayRecords)));
    return QStringLiteral("%1 \u2192 %2: %3")
        .arg(ids.join(QStringLiteral(", ")), nodeName(plan.to), parts.join(QStringLiteral(", ")));
}

}  // namespace foreshard::ui
