#include "ui/board/move_plan.h"

#include "engine/model/planned_load.h"
#include "ui/theme/formatting.h"

#include <QCoreApplication>
#include <QStringList>

#include <algorithm>
#include <map>

namespace foreshard::ui {
namespace {

QString tr(const char* text) { return QCoreApplication::translate("move_plan", text); }

template <class T, class IdType>
const T* byId(const std::vector<T>& all, IdType id)
{
    const auto found =
        std::find_if(all.begin(), all.end(), [id](const T& one) { return one.id == id; });
    return found == all.end() ? nullptr : &*found;
}

Ppm plannedLoad(const ShardSnapshot& shard)
{
    const bool far = shard.ahead.size() > kThreeSeconds;
    return foreshard::plannedLoad(far ? shard.ahead[kThreeSeconds].p50 : shard.predicted,
                                  shard.waiting);
}

Ppm plannedLoad(const ClusterSnapshot& snapshot, NodeId node)
{
    Ppm load = 0;
    for (const ShardSnapshot& shard : snapshot.shards)
        if (shard.node == node) load += plannedLoad(shard);
    return load;
}

QString withoutUnit(Ppm share) { return formatPercent(share).section(u' ', 0, 0); }

}  // namespace

const NodeChange* MovePlan::changeOf(NodeId node) const
{
    const auto found = std::find_if(changes.begin(), changes.end(),
                                    [node](const NodeChange& one) { return one.node == node; });
    return found == changes.end() ? nullptr : &*found;
}

MovePlan planMove(const ClusterSnapshot& snapshot, const std::vector<ShardId>& shards, NodeId to)
{
    MovePlan plan;
    plan.to = to;
    const NodeSnapshot* target = byId(snapshot.nodes, to);
    std::map<NodeId, Ppm> leaving;
    Ppm arriving = 0;
    for (const ShardId id : shards) {
        const ShardSnapshot* shard = byId(snapshot.shards, id);
        if (shard == nullptr || shard->node == to) continue;
        plan.shards.push_back(id);
        leaving[shard->node] += plannedLoad(*shard);
        arriving += plannedLoad(*shard);
        plan.replayRecords += shard->bufferedRecords;
    }
    for (const auto& [node, load] : leaving) {
        const Ppm has = plannedLoad(snapshot, node);
        plan.changes.push_back({node, has, std::max(0, has - load)});
    }
    const Ppm has = plannedLoad(snapshot, to);
    if (target != nullptr) plan.changes.push_back({to, has, has + arriving});
    if (target == nullptr) {
        plan.obstacle = tr("%1 does not exist").arg(nodeName(to));
    } else if (target->state == NodeState::kDead) {
        plan.obstacle = tr("%1 is down: choose another node").arg(nodeName(to));
    } else if (plan.shards.empty()) {
        plan.obstacle = tr("already on %1").arg(nodeName(to));
    }
    return plan;
}

QString movePlanText(const MovePlan& plan)
{
    if (!plan.possible()) return plan.obstacle;
    QStringList ids;
    for (const ShardId shard : plan.shards)
        ids.append(QString::number(shard.value));
    QStringList parts;
    for (const NodeChange& change : plan.changes) {
        parts.append(QStringLiteral("%1: %2 \u2192 %3")
                         .arg(nodeName(change.node), withoutUnit(change.before),
                              formatPercent(change.after)));
    }
    parts.append(tr("replays %1 records").arg(formatCount(plan.replayRecords)));
    return QStringLiteral("%1 \u2192 %2: %3")
        .arg(ids.join(QStringLiteral(", ")), nodeName(plan.to), parts.join(QStringLiteral(", ")));
}

}  // namespace foreshard::ui
