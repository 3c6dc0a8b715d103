#include "ui/bridge/partition_texts.h"

#include "ui/bridge/all_jobs.h"
#include "ui/bridge/commands/cluster_changes.h"
#include "ui/bridge/shard_names.h"
#include "ui/theme/formatting.h"

#include <QObject>
#include <QRegularExpression>

#include <algorithm>

namespace foreshard::ui {
namespace {

Change killChange(const DrillCommand& drill, const ClusterSnapshot& snapshot)
{
    const auto victim = std::ranges::find_if(snapshot.machines, [&](const MachineSnapshot& one) {
        return drill.kind == DrillKind::kKillLeader ? one.leads : one.node == drill.node.value;
    });
    const std::string machine = victim == snapshot.machines.end() ? "" : victim->name;
    std::size_t count = 0;
    std::int64_t pauseMs = 0;
    for (const PartitionSnapshot& row : snapshot.partitions) {
        if (row.owner != machine) continue;
        ++count;
        pauseMs = std::max(pauseMs, row.recoveryEstimateMs);
    }
    QString action = QObject::tr("Kill %1").arg(plainText(machine));
    QString cost = count == 0
                       ? QObject::tr("The machine owns no partition, and restarts after 3 s.")
                       : QObject::tr(
                             "%1 of %2 partitions fail over and pause for about %3. The machine "
                             "restarts after 3 s.")
                             .arg(count)
                             .arg(snapshot.partitions.size())
                             .arg(formatMillis(static_cast<double>(pauseMs)));
    if (drill.worker) {
        action = QObject::tr("Kill the worker of partition %1").arg(drill.node.value);
        cost = QObject::tr("The partition pauses until its machine has restarted the worker.");
    }
    return {QObject::tr("%1 (drill)").arg(action),
            action,
            cost + u' ' + QObject::tr("No records are lost."),
            {},
            true};
}

}  // namespace

QString partitionTitle(std::uint32_t partition)
{
    return QObject::tr("Partition %1").arg(partition);
}

QString partitionTitle(const ClusterSnapshot& snapshot, std::uint32_t partition)
{
    const std::optional<JobPartition> own = jobPartitionOf(snapshot, partition);
    if (!own) return partitionTitle(partition);
    const QString job = own->job.empty() ? QObject::tr("Deployed job") : plainText(own->job, 28);
    return own->isOnlyOne ? job : QObject::tr("%1, partition %2").arg(job).arg(own->partition);
}

QString partitionStateText(const PartitionSnapshot& partition)
{
    switch (partition.state) {
        case PartitionState::kUnassigned:
            return QObject::tr("\u2715 unassigned");
        case PartitionState::kStarting:
            return QObject::tr("\u25CC starting");
        case PartitionState::kRunning:
            return QObject::tr("\u25CF running");
        case PartitionState::kMoving:
            return QObject::tr("\u2192 moving to %1").arg(plainText(partition.target));
        case PartitionState::kFailing:
            return QObject::tr("\u2715 failing");
        case PartitionState::kDone:
            return QObject::tr("\u2713 finished");
    }
    return {};
}

bool needsAction(const PartitionSnapshot& partition)
{
    return partition.state == PartitionState::kUnassigned
           || partition.state == PartitionState::kFailing;
}

std::optional<NodeId> ownerNode(const ClusterSnapshot& snapshot, std::uint32_t partition)
{
    if (partition >= snapshot.partitions.size()) return std::nullopt;
    const auto found = std::ranges::find(snapshot.machines, snapshot.partitions[partition].owner,
                                         &MachineSnapshot::name);
    if (found == snapshot.machines.end() || found->node < 0) return std::nullopt;
    return NodeId{static_cast<std::uint32_t>(found->node)};
}

QString planNumber(const ClusterSnapshot& snapshot, LogIndex plan)
{
    if (snapshot.partitions.empty()) return QString::number(plan);
    const LogIndex partition = plan / kNumbersPerPartition;
    return (partition < snapshot.partitions.size() ? QString::number(partition)
                                                   : QStringLiteral("C"))
           + u'.' + QString::number(plan % kNumbersPerPartition);
}

QString withClusterNames(const ClusterSnapshot& snapshot, const QString& text)
{
    // Quoted keys stay as they are, and so do loads: "this shard 12 %".
    static const QRegularExpression kNumbered(
        QStringLiteral(R"((?<!\w)'[^']*'|(\w+) (\d+)\b(?![.,]\d|\s%))"));
    if (snapshot.machines.empty()) return text;
    QString named;
    qsizetype done = 0;
    for (const QRegularExpressionMatch& match : kNumbered.globalMatch(text)) {
        const QString word = match.captured(1);
        const std::uint32_t number = match.captured(2).toUInt();
        named += text.mid(done, match.capturedStart() - done);
        done = match.capturedEnd();
        if (nodeWords().contains(word, Qt::CaseInsensitive))
            named += nodeName(snapshot, NodeId{number});
        else if (word.toLower() == u"shard" || word.toLower() == u"plan")
            named += word + u' ' + planNumber(snapshot, number);
        else
            named += match.captured();
    }
    return withMachineWords(snapshot, named + text.mid(done));
}

Change changeFor(const MovePartitionCommand& move, const ClusterSnapshot& snapshot)
{
    const auto found =
        std::ranges::find(snapshot.partitions, move.partition, &PartitionSnapshot::id);
    const bool known = found != snapshot.partitions.end();
    return {
        .title = jobPartitionOf(snapshot, move.partition)
                     ? QObject::tr("Move %1 to %2")
                           .arg(partitionTitle(snapshot, move.partition), plainText(move.machine))
                     : QObject::tr("Move partition %1 to %2")
                           .arg(move.partition)
                           .arg(plainText(move.machine)),
        .verb = QObject::tr("Move partition"),
        .cost = QObject::tr("The new machine loads %1 of state; then the partition pauses briefly.")
                    .arg(known ? formatBytes(found->stateBytes) : unknownText()),
        .disruptive = true};
}

std::optional<Change> partitionedChange(const CommandBody& body, const ClusterSnapshot& snapshot)
{
    if (snapshot.partitions.empty()) return std::nullopt;
    const auto moving = [](const QString& title) {
        return Change{title,
                      QObject::tr("Apply change"),
                      QObject::tr("Each partition that moves pauses briefly."),
                      {},
                      true};
    };
    if (std::holds_alternative<RebalanceCommand>(body))
        return moving(QObject::tr("Balance the partitions by forecast load"));
    if (const auto* drain = std::get_if<DrainCommand>(&body))
        return moving(QObject::tr("Drain %1").arg(nodeName(snapshot, drain->node)));
    if (const auto* mode = std::get_if<BalanceCommand>(&body);
        mode && mode->mode == BalanceMode::kAuto)
        return moving(QObject::tr("Balance the partitions automatically"));
    if (const auto* cordon = std::get_if<CordonCommand>(&body)) {
        const QString title = (cordon->lift ? QObject::tr("Uncordon %1") : QObject::tr("Cordon %1"))
                                  .arg(nodeName(snapshot, cordon->node));
        return Change{title, title,
                      cordon->lift
                          ? QObject::tr("The machine receives partitions again.")
                          : QObject::tr("The machine keeps its partitions and gets no new ones.")};
    }
    if (const auto* remove = std::get_if<RemoveMachineCommand>(&body)) {
        Change removal = changeFor(*remove, snapshot);
        removal.warning.clear();  // that warning assumes one processor per machine
        return removal;
    }
    if (const auto* transfer = std::get_if<TransferLeaderCommand>(&body)) {
        Change election = changeFor(*transfer, snapshot);
        election.cost = QObject::tr("All partitions keep running.");
        return election;
    }
    if (const auto* rescale = std::get_if<RescaleCommand>(&body))
        return Change{
            QObject::tr("Reshard each stage of each partition to %1 shards").arg(rescale->shards),
            QObject::tr("Apply change"),
            QObject::tr("Each affected shard pauses briefly."),
            {},
            true};
    const auto* drill = std::get_if<DrillCommand>(&body);
    if (drill == nullptr) return std::nullopt;
    if (drill->kind == DrillKind::kKillLeader || drill->kind == DrillKind::kKillNode)
        return killChange(*drill, snapshot);
    Change change = changeFor(*drill, snapshot);
    for (QString* text : {&change.title, &change.verb})
        *text = withClusterNames(snapshot, *text);
    return change;
}

}  // namespace foreshard::ui
