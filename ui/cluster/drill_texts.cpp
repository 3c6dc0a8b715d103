#include "ui/cluster/drill_texts.h"

#include "ui/bridge/partition_texts.h"
#include "ui/bridge/shard_names.h"
#include "ui/cluster/leader_rules.h"
#include "ui/theme/formatting.h"

#include <QObject>

#include <algorithm>

namespace foreshard::ui {
namespace {

QString drillMillis(std::int64_t ms) { return formatMillis(static_cast<double>(ms)); }

bool missedTarget(const DrillSnapshot& drill)
{
    return drill.shards > 0 && drill.promisedMs > 0 && drill.totalMs > drill.promisedMs;
}

QString drillOutcome(const DrillSnapshot& drill)
{
    if (!drill.over) return QObject::tr("in progress");
    if (drill.kind != DrillKind::kKillNode || drill.shards == 0) return engineText(drill.outcome);
    const QString lost = drill.framesLost == 0
                             ? QObject::tr("nothing lost")
                             : QObject::tr("%1 frames LOST").arg(drill.framesLost);
    return QObject::
        tr("Shards recovered: %1, %2%3. Detection %4, checkpoint load %5, replay %6 (%7 records).")
            .arg(drill.shards)
            .arg(lost, missedTarget(drill) ? QObject::tr(", target missed") : QString(),
                 drillMillis(drill.detectMs), drillMillis(drill.loadMs),
                 drillMillis(drill.replayMs), formatCount(drill.recordsReplayed));
}

DrillInfo drillOfEngine(DrillKind kind)
{
    switch (kind) {
        case DrillKind::kKillNode:
            return {QObject::tr("Kill a node"), DrillScope::kNode,
                    QObject::tr("Restarts the node without warning, and measures how long its "
                                "shards take to recover.")};
        case DrillKind::kKillLeader:
            return {QObject::tr("Leader failover"), DrillScope::kLeader,
                    QObject::tr("Kills the Raft leader, and measures the time until a new leader "
                                "runs the job.")};
        case DrillKind::kPartitionLeader:
            return {QObject::tr("Partition the leader"), DrillScope::kLeader,
                    QObject::tr("Disconnects the Raft leader from the other members for 2 s.")};
        case DrillKind::kSlowDisk:
            return {QObject::tr("Slow down a disk"), DrillScope::kMember,
                    QObject::tr("Delays each write of a Raft member by 900 ms, for 10 s.")};
        case DrillKind::kFreezeNode:
            return {
                QObject::tr("Freeze a node"), DrillScope::kNode,
                QObject::tr("Pauses the node for 2 s, and measures when its backlog is cleared.")};
        case DrillKind::kDelayBox:
            return {QObject::tr("Delay a buffer box"), DrillScope::kNode,
                    QObject::tr("Withholds the node's input for 2 s, and measures when its backlog "
                                "is cleared.")};
        case DrillKind::kLoseCheckpoint:
            return {QObject::tr("Lose a checkpoint"), DrillScope::kShard,
                    QObject::tr("Invalidates the shard's latest checkpoint, and measures the time "
                                "until the next one.")};
        case DrillKind::kBreakModel:
            return {
                QObject::tr("Break the model"), DrillScope::kModel,
                QObject::tr(
                    "Makes the model's forecasts wrong for 30 s, and reports the forecast error.")};
    }
    return {};
}

}  // namespace

std::vector<DrillCommand> offeredDrills(bool partitioned)
{
    std::vector<DrillCommand> drills;
    for (const DrillKind kind :
         {DrillKind::kKillNode, DrillKind::kFreezeNode, DrillKind::kDelayBox,
          DrillKind::kLoseCheckpoint, DrillKind::kKillLeader, DrillKind::kPartitionLeader,
          DrillKind::kSlowDisk, DrillKind::kBreakModel}) {
        if (!partitioned || (kind != DrillKind::kPartitionLeader && kind != DrillKind::kSlowDisk))
            drills.push_back({kind, {}});
    }
    if (partitioned) drills.insert(drills.begin() + 1, DrillCommand{.node = {}, .worker = true});
    return drills;
}

DrillInfo drillInfo(const DrillCommand& drill, bool partitioned)
{
    if (drill.worker)
        return {
            QObject::tr("Kill a worker"), DrillScope::kPartition,
            QObject::tr(
                "Kills the process of one partition, and measures how long the partition pauses.")};
    DrillInfo info = drillOfEngine(drill.kind);
    const bool ofNode = drill.kind == DrillKind::kKillNode;
    if (!partitioned || (!ofNode && drill.kind != DrillKind::kKillLeader)) return info;
    if (ofNode) info.name = QObject::tr("Kill a machine");
    info.explanation = QObject::tr(
        "Kills the machine for 3 s, and measures how long each of its partitions pauses.");
    return info;
}

std::vector<std::uint32_t> drillTargets(DrillScope scope, const ClusterSnapshot& snapshot)
{
    std::vector<std::uint32_t> targets;
    const auto out = std::back_inserter(targets);
    const auto number = [](const auto& one) { return one.id.value; };
    if (scope == DrillScope::kNode)
        std::ranges::transform(snapshot.nodes, out, number);
    else if (scope == DrillScope::kShard)
        std::ranges::transform(snapshot.shards, out, number);
    else if (scope == DrillScope::kPartition)
        std::ranges::transform(snapshot.partitions, out, &PartitionSnapshot::id);
    else if (scope == DrillScope::kMember)
        std::ranges::transform(snapshot.raft.members, out, &RaftMemberSnapshot::id);
    else
        targets = {0};
    return targets;
}

QString drillTargetName(DrillScope scope, std::uint32_t target, const ClusterSnapshot& snapshot)
{
    switch (scope) {
        case DrillScope::kNode:
            return nodeName(snapshot, NodeId{target});
        case DrillScope::kShard:
            return shardName(snapshot, ShardId{target});
        case DrillScope::kPartition:
            return partitionTitle(target);
        case DrillScope::kMember:
            return memberName(snapshot, target);
        case DrillScope::kLeader:
            return QObject::tr("the current leader");
        case DrillScope::kModel:
            return QObject::tr("the forecast model");
    }
    return {};
}

QString drillObstacle(DrillKind kind, const ClusterSnapshot& snapshot)
{
    if (kind == DrillKind::kKillLeader) return failoverObstacle(snapshot);
    const bool inProcess = kind == DrillKind::kPartitionLeader || kind == DrillKind::kSlowDisk;
    if (!inProcess || (snapshot.machines.empty() && snapshot.raft.members.size() > 1)) return {};
    return QObject::tr("This drill needs several Raft members in one process.");
}

bool drillFailed(const DrillSnapshot& drill)
{
    const bool kills = drill.kind == DrillKind::kKillNode || drill.kind == DrillKind::kKillLeader;
    const bool unrecovered = kills && drill.partitions > 0 && drill.totalMs == 0;
    return drill.over && (drill.framesLost > 0 || unrecovered || missedTarget(drill));
}

QStringList drillRow(const DrillSnapshot& drill, const ClusterSnapshot& snapshot)
{
    const DrillInfo info = drillInfo({.kind = drill.kind, .node = {}, .worker = drill.worker},
                                     isWholeCluster(&snapshot) && drill.shards == 0);
    QString name = info.name;
    if (info.scope != DrillScope::kLeader && info.scope != DrillScope::kModel)
        name += QStringLiteral(" (%1)").arg(drillTargetName(info.scope, drill.target, snapshot));
    const auto ifKnown = [](std::int64_t ms) { return ms > 0 ? drillMillis(ms) : unknownText(); };
    return {formatTime(drill.wallMs).left(8), name,
            ifKnown(drill.promisedMs),        ifKnown(drill.forecastMs),
            ifKnown(drill.totalMs),           drillOutcome(drill)};
}

QString lastFailoverText(const std::vector<DrillSnapshot>& drills)
{
    const auto last = std::find_if(drills.rbegin(), drills.rend(), [](const DrillSnapshot& drill) {
        return drill.kind == DrillKind::kKillLeader;
    });
    if (last == drills.rend()) return {};
    const QString result =
        last->over && last->totalMs > 0 && last->partitions == 0
            ? QObject::tr("control resumed after %1").arg(drillMillis(last->totalMs))
            : drillOutcome(*last);
    return QObject::tr("Failover drill at %1 UTC: %2.")
        .arg(formatTime(last->wallMs).left(8), result);
}

}  // namespace foreshard::ui
