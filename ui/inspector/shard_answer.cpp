#include "ui/inspector/shard_answer.h"

#include "ui/bridge/partition_texts.h"
#include "ui/bridge/shard_names.h"
#include "ui/bridge/stage_names.h"
#include "ui/theme/formatting.h"
#include "engine/common/model/scaling/recovery_target.h"

#include <QObject>

#include <algorithm>
#include <set>

namespace foreshard::ui {
namespace {

// The engine chains its reasons with colons; each becomes a sentence.
QString intervalSentences(const ShardSnapshot& shard)
{
    QString text = QObject::tr("Checkpoint every %1.").arg(formatInterval(shard.intervalMs));
    const bool target = shard.intervalCode == IntervalCode::kRecoveryTarget
                        || shard.intervalCode == IntervalCode::kRecoveryTargetMissed;
    const QString reason = engineText(shard.intervalReason);
    for (const QString& part : target ? reason.split(QStringLiteral(": ")) : QStringList{reason}) {
        if (!part.isEmpty()) text += u' ' + part.left(1).toUpper() + part.mid(1) + u'.';
    }
    return text;
}

}  // namespace

QString answerOf(const ShardSnapshot& shard, const ClusterSnapshot& snapshot)
{
    QString text = intervalSentences(shard);
    if (!snapshot.partitions.empty() && shard.intervalReason.find("node load") != std::string::npos)
        text += u' ' + QObject::tr("These loads exclude reading and writing.");
    const QString node = nodeName(snapshot, shard.node);
    const bool dead = std::ranges::any_of(snapshot.nodes, [&shard](const NodeSnapshot& one) {
        return one.id == shard.node && one.state == NodeState::kDead;
    });
    if (dead)
        return QObject::tr(
                   "Its node, %1, is down. Its records wait in the buffer box until the shard is "
                   "restored; none are lost.")
                   .arg(node)
               + u'\n' + text;
    const QString away = formatMillis(static_cast<double>(shard.recoveryEstimateMs));
    // A standby cannot take over the source of a partition.
    const bool isOnOwner = ownerNode(snapshot, partitionOfShard(shard.id)) == shard.node;
    if (shard.hasStandby && shard.standbyReady && !isOnOwner)
        text += u'\n'
                + QObject::tr("If %1 failed now, the standby on %2 would take over immediately.")
                      .arg(node, nodeName(snapshot, shard.standby));
    else
        text +=
            u'\n'
            + QObject::tr("If %1 failed now, the shard would recover in %2, replaying %3 records.")
                  .arg(node, away, formatCount(shard.bufferedRecords));
    if (!snapshot.partitions.empty() && snapshot.policy.kind == PolicyKind::kPromise
        && !isTargetPolicy(snapshot.policy))
        text += u' '
                + QObject::tr("The target covers only the restore, not detection and failover.");
    if (!shard.promiseKept)
        text += u'\n'
                + QObject::tr(
                    "This misses the recovery target: split or move the shard, or add a standby.");
    if (!shard.hottestKey.empty())
        text.prepend(QObject::tr("Its hottest key is %1, with %2 of its records.")
                         .arg(plainText(shard.hottestKey, 40), formatPercent(shard.hottestShare))
                     + u'\n');
    return text;
}

QString answerOf(const NodeSnapshot& node, const ClusterSnapshot& snapshot)
{
    if (node.state == NodeState::kDead && !snapshot.machines.empty())
        return QObject::tr("The machine does not respond. The other machines take over its work.");
    if (node.state == NodeState::kDead)
        return QObject::tr(
            "The node is down: its shards are being restored on the other nodes, and it is "
            "restarted.");
    std::vector<const ShardSnapshot*> shards;
    std::uint64_t records = 0;
    std::int64_t awayMs = 0;
    for (const ShardSnapshot& shard : snapshot.shards) {
        if (shard.node != node.id) continue;
        shards.push_back(&shard);
        records += shard.bufferedRecords;
        awayMs = std::max(awayMs, shard.recoveryEstimateMs);
    }
    if (shards.empty())
        return node.cordoned
                   ? QObject::tr("The node has no shards, and gets none until you uncordon it.")
                   : QObject::tr("The node has no shards: drag one here, or balance the nodes.");
    constexpr std::size_t kNamed = 2;
    const std::size_t named = std::min(kNamed, shards.size());
    std::partial_sort(
        shards.begin(), shards.begin() + static_cast<std::ptrdiff_t>(named), shards.end(),
        [](const ShardSnapshot* a, const ShardSnapshot* b) { return a->actual > b->actual; });
    QStringList busiest;
    for (std::size_t i = 0; i < named; ++i)
        busiest << QObject::tr("%1 with %2")
                       .arg(shardName(snapshot, shards[i]->id), formatPercent(shards[i]->actual));
    QString text = QObject::tr("Busiest shards: %1.").arg(busiest.join(QStringLiteral(", ")));
    text +=
        u'\n'
        + QObject::tr("If it failed now, its last shard would recover in %1, replaying %2 records.")
              .arg(formatMillis(static_cast<double>(awayMs)), formatCount(records));
    if (node.cordoned) text += u'\n' + QObject::tr("The node is cordoned.");
    return text;
}

QString answerOf(const PartitionSnapshot& partition)
{
    QStringList lines;
    if (!partition.problem.empty()) lines << engineText(partition.problem);
    if (!partition.inputs.empty())
        lines << QObject::tr("Reads %1.").arg(plainText(partition.inputs));
    if (partition.state == PartitionState::kRunning && partition.recoveryEstimateMs > 0)
        lines << QObject::tr("If %1 failed now, the partition would pause for about %2.")
                     .arg(plainText(partition.owner),
                          formatMillis(static_cast<double>(partition.recoveryEstimateMs)));
    return lines.join(u'\n');
}

QString placeOfShard(const ShardSnapshot& shard, const ClusterSnapshot& snapshot)
{
    QString text = stageNamesOf(snapshot).value(shard.stage);
    if (!text.isEmpty()) text = QObject::tr("Stage: %1").arg(text) + u'\n';
    if (snapshot.partitions.empty()) return text;
    return text
           + QObject::tr("Partition %1; number %2 on the command line.")
                 .arg(partitionOfShard(shard.id))
                 .arg(shard.id.value)
           + u'\n';
}

ShardSums sumsOf(const ClusterSnapshot& snapshot, const std::vector<ShardId>& shards)
{
    ShardSums sums;
    std::set<NodeId> nodes;
    for (const ShardSnapshot& shard : snapshot.shards) {
        if (!std::binary_search(shards.begin(), shards.end(), shard.id)) continue;
        ++sums.shards;
        sums.load += shard.actual;
        sums.predicted += shard.predicted;
        sums.recordsPerSecond += shard.recordsPerSecond;
        sums.bytesPerSecond += shard.bytesPerSecond;
        sums.bufferedBytes += shard.bufferedBytes;
        sums.bufferedRecords += shard.bufferedRecords;
        sums.recoveryMsMost = std::max(sums.recoveryMsMost, shard.recoveryEstimateMs);
        nodes.insert(shard.node);
    }
    sums.nodes = nodes.size();
    return sums;
}

}  // namespace foreshard::ui
