#pragma once
// Describes the drills, their possible targets and their results. Pure.
#include "engine/common/model/snapshot.h"

#include <QStringList>

#include <vector>

namespace foreshard::ui {

enum class DrillScope : std::uint8_t {
    kNode,
    kShard,
    kMember,
    kLeader,
    kModel
};

struct DrillInfo {
    QString name;
    DrillScope scope = DrillScope::kNode;
    QString explanation;
};
DrillInfo drillInfo(DrillKind kind);

std::vector<std::uint32_t> drillTargets(DrillScope scope, const ClusterSnapshot& snapshot);
QString drillTargetName(DrillScope scope, std::uint32_t target, const ClusterSnapshot& snapshot);
// Empty if this engine supports the drill.
QString drillObstacle(DrillKind kind, const ClusterSnapshot& snapshot);

bool drillFailed(const DrillSnapshot& drill);
// Time, drill, recovery target, forecast, measured, outcome.
QStringList drillRow(const DrillSnapshot& drill);
// Empty if there has been no failover drill.
QString lastFailoverText(const std::vector<DrillSnapshot>& drills);

}  // namespace foreshard::ui
