#pragma once
// Describes the drills, their possible targets and their results. Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"

#include <QStringList>

#include <vector>

namespace foreshard::ui {

enum class DrillScope : std::uint8_t {
    kNode,
    kShard,
    kPartition,
    kMember,
    kLeader,
    kModel
};

struct DrillInfo {
    QString name;
    DrillScope scope = DrillScope::kNode;
    QString explanation;
};
// Without their targets.
std::vector<DrillCommand> offeredDrills(bool partitioned);
DrillInfo drillInfo(const DrillCommand& drill, bool partitioned);

std::vector<std::uint32_t> drillTargets(DrillScope scope, const ClusterSnapshot& snapshot);
QString drillTargetName(DrillScope scope, std::uint32_t target, const ClusterSnapshot& snapshot);
// Empty if this engine supports the drill.
QString drillObstacle(DrillKind kind, const ClusterSnapshot& snapshot);

bool drillFailed(const DrillSnapshot& drill);
// Time, drill, recovery target, forecast, measured, outcome.
QStringList drillRow(const DrillSnapshot& drill, const ClusterSnapshot& snapshot);
// Empty if there has been no failover drill.
QString lastFailoverText(const std::vector<DrillSnapshot>& drills);

}  // namespace foreshard::ui
