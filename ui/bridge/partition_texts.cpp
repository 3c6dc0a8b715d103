#include "ui/bridge/partition_texts.h"

#include "ui/bridge/cluster_changes.h"
#include "ui/theme/formatting.h"

#include <QObject>

#include <algorithm>

namespace foreshard::ui {
namespace {

QString machineOfNode(const ClusterSnapshot& snapshot, NodeId node)
{
    const auto found = std::ranges::find(snapshot.machines, node.value, &MachineSnapshot::node);
    return found == snapshot.machines.end() ? nodeName(node) : plainText(found->name);
}

}  // namespace

QString partitionTitle(std::uint32_t partition)
{
    return QObject::tr("Partition %1").arg(partition);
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

bool canOpen(const PartitionSnapshot& partition)
{
    return partition.uptimeSeconds > 0 && partition.state != PartitionState::kMoving;
}

Change changeFor(const MovePartitionCommand& move, const ClusterSnapshot& snapshot)
{
    const auto found =
        std::ranges::find(snapshot.partitions, move.partition, &PartitionSnapshot::id);
    const bool known = found != snapshot.partitions.end();
    return {
        .title =
            QObject::tr("Move partition %1 to %2").arg(move.partition).arg(plainText(move.machine)),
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
        return moving(QObject::tr("Drain %1").arg(machineOfNode(snapshot, drain->node)));
    if (const auto* mode = std::get_if<BalanceCommand>(&body);
        mode && mode->mode == BalanceMode::kAuto)
        return moving(QObject::tr("Balance the partitions automatically"));
    if (const auto* cordon = std::get_if<CordonCommand>(&body)) {
        const QString title = (cordon->lift ? QObject::tr("Uncordon %1") : QObject::tr("Cordon %1"))
                                  .arg(machineOfNode(snapshot, cordon->node));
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
    std::optional<Change> election;
    if (const auto* transfer = std::get_if<TransferLeaderCommand>(&body)) {
        election = changeFor(*transfer, snapshot);
        election->cost = QObject::tr("All partitions keep running.");
    }
    if (const auto* drill = std::get_if<DrillCommand>(&body);
        drill && drill->kind == DrillKind::kKillLeader) {
        election = changeFor(*drill, snapshot);
        election->cost =
            QObject::tr("That machine's partitions fail over; the others keep running.");
    }
    return election;
}

}  // namespace foreshard::ui
