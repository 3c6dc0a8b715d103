#pragma once
// The stages of a plan as the status shows them, without figures.
#include "engine/common/model/stage_snapshot.h"
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql {

std::vector<StageSnapshot> stageSnapshots(const Plan& plan);

}  // namespace foreshard::sql
