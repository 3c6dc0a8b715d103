#pragma once
// The rows of the Machines view: a cluster's machines, or the nodes of a single process. Pure.
#include "engine/common/model/status/snapshot.h"

#include <QStringList>

#include <optional>
#include <vector>

namespace foreshard::ui {

struct MachineRow {
    enum Column {
        kName,
        kState,
        kMaintenance,
        kRoles,
        kPartitions,
        kShards,
        kLoad,
        kCpu,
        kMemory,
        kDiskFree,
        kResident,
        kSpilled,
        kAddress,
        kHost,
        kZone,
        kVersion,
        kColumns
    };

    std::optional<MachineSnapshot> machine;
    std::optional<NodeSnapshot> node;
    QStringList cells = {};  // an empty one has no value
    bool needsAction = false;
};

QStringList machineHeaders();
// A sentence with the totals; empty if the usage is not reported.
QString usageText(const MachineUsage& usage);
// `live`: states and loads are known.
std::vector<MachineRow> machineRows(const ClusterSnapshot& snapshot, bool live);

}  // namespace foreshard::ui
