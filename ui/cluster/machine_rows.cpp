#include "ui/cluster/machine_rows.h"

#include "engine/common/model/maintenance.h"
#include "engine/common/model/status/machine_silence.h"
#include "ui/theme/formatting.h"

#include <QObject>

#include <algorithm>

namespace foreshard::ui {
namespace {

QString contactText(const MachineSnapshot& machine, bool silent)
{
    if (machine.leads) return QObject::tr("leader");
    // The history records that a machine was silent, but not for how long.
    if (machine.lastHeardMs < 0 || machine.lastHeardMs == kMachineSilentAfterMs + 1)
        return silent ? QObject::tr("\u2715 unreachable") : QObject::tr("no contact yet");
    if (silent) return QObject::tr("\u2715 unreachable for %1").arg(formatAge(machine.lastHeardMs));
    return QObject::tr("reachable");
}

QString machineState(const MachineRow& row, const ClusterSnapshot& snapshot, bool silent)
{
    QStringList parts;
    if (row.machine) parts << contactText(*row.machine, silent);
    if (row.node && !silent && (!row.machine || row.node->state != NodeState::kUp))
        parts << nodeStateText(row.node->state);
    if (row.machine && row.machine->leaving) {
        parts << QObject::tr("leaving");
    } else if (row.node && row.node->cordoned) {
        const bool moving = std::ranges::any_of(snapshot.moves, [&row](const MoveSnapshot& move) {
            return move.from == row.node->id && !isOver(move.phase);
        });
        parts << (row.node->shards == 0 ? QObject::tr("drained")
                  : moving              ? QObject::tr("draining")
                                        : QObject::tr("cordoned"));
    }
    return parts.join(QStringLiteral(", "));
}

// As in top, 100 % is one core.
QString cpuText(const MachineUsage& usage)
{
    return QStringLiteral("%1 %").arg((usage.cpuMillicores + 5) / 10);
}

void fillCells(MachineRow& row, const ClusterSnapshot& snapshot, bool live)
{
    const bool silent = row.machine && isSilent(*row.machine, snapshot.uptimeSeconds);
    row.needsAction = live && (silent || (row.node && row.node->state == NodeState::kDead));
    QStringList& cells = row.cells;
    cells.resize(MachineRow::kColumns);
    if (live) cells[MachineRow::kState] = machineState(row, snapshot, silent);
    if (row.node) {
        cells[MachineRow::kName] = nodeName(row.node->id);
        if (snapshot.partitions.empty()) cells[MachineRow::kShards] = formatCount(row.node->shards);
        if (!row.needsAction && std::ranges::any_of(snapshot.nodes, [](const NodeSnapshot& node) {
                return node.spilledBytes > 0;
            })) {
            cells[MachineRow::kResident] = formatBytes(row.node->residentBytes);
            cells[MachineRow::kSpilled] = formatBytes(row.node->spilledBytes);
        }
        if (live && !row.needsAction) cells[MachineRow::kLoad] = formatPercent(row.node->load);
    }
    if (!row.machine) return;
    const MachineSnapshot& machine = *row.machine;
    cells[MachineRow::kName] = plainText(machine.name);
    if (row.node && !snapshot.partitions.empty())
        cells[MachineRow::kPartitions] = QString::number(
            std::ranges::count(snapshot.partitions, machine.name, &PartitionSnapshot::owner));
    if (live && !silent && machine.usage.cores != 0) {
        cells[MachineRow::kCpu] = cpuText(machine.usage);
        cells[MachineRow::kMemory] = formatBytes(machine.usage.memoryBytes);
        cells[MachineRow::kDiskFree] = formatBytes(machine.usage.diskFreeBytes);
    }
    if (live && !silent && snapshot.diagnosis.isKnown())
        cells[MachineRow::kMaintenance] = engineText(stopVerdictOf(snapshot, machine.name).text);
    cells[MachineRow::kRoles] = plainText(machine.roles).replace(u',', QStringLiteral(", "));
    cells[MachineRow::kAddress] = plainText(machine.address);
    const bool hostsDiffer = std::ranges::any_of(snapshot.machines, [&](const auto& other) {
        return other.place.host != machine.place.host;
    });
    if (hostsDiffer && machine.place.host != machine.name)
        cells[MachineRow::kHost] = plainText(machine.place.host);
    cells[MachineRow::kZone] = plainText(machine.place.zone);
    cells[MachineRow::kVersion] = plainText(machine.version);
    if (machine.protocol != 0 && machine.protocol != snapshot.protocol)
        cells[MachineRow::kVersion] += QObject::tr(", protocol %1").arg(machine.protocol);
}

}  // namespace

QStringList machineHeaders()
{
    return {QObject::tr("Name"),      QObject::tr("State"),      QObject::tr("Maintenance"),
            QObject::tr("Roles"),     QObject::tr("Partitions"), QObject::tr("Shards"),
            QObject::tr("Load"),      QObject::tr("CPU"),        QObject::tr("Memory"),
            QObject::tr("Disk free"), QObject::tr("In memory"),  QObject::tr("Spilled"),
            QObject::tr("Address"),   QObject::tr("Host"),       QObject::tr("Zone"),
            QObject::tr("Version")};
}

QString usageText(const MachineUsage& usage)
{
    if (usage.cores == 0) return {};
    return QObject::tr("CPU %1 of %2 %, memory %3 of %4, disk %5 free of %6.")
        .arg(cpuText(usage), QString::number(100 * usage.cores), formatBytes(usage.memoryBytes),
             formatBytes(usage.memoryTotalBytes), formatBytes(usage.diskFreeBytes),
             formatBytes(usage.diskTotalBytes));
}

std::vector<MachineRow> machineRows(const ClusterSnapshot& snapshot, bool live)
{
    std::vector<MachineRow> rows;
    for (const MachineSnapshot& machine : snapshot.machines) {
        rows.push_back({machine, {}});
        for (const NodeSnapshot& node : snapshot.nodes)
            if (node.id.value == machine.node) rows.back().node = node;
    }
    if (snapshot.machines.empty()) {
        for (const NodeSnapshot& node : snapshot.nodes)
            rows.push_back({{}, node});
    }
    for (MachineRow& row : rows)
        fillCells(row, snapshot, live);
    return rows;
}

}  // namespace foreshard::ui
