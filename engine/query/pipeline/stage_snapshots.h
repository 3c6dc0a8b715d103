#pragma once
// The stages of a plan as the status shows them, without figures.
#include "engine/common/model/status/source_snapshot.h"
#include "engine/common/model/status/stage_snapshot.h"
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql {

std::vector<StageSnapshot> stageSnapshots(const Plan& plan);
// Without addresses, idle times and counts.
std::vector<TableSnapshot> tableSnapshots(const Plan& plan);

// Whether checkpoints and buffer boxes store the counts of row_account.h. Release 0.3.0 cannot read
// those, so this is false for each plan that it can run.
bool accountsForRows(const Plan& plan);
// The stage itself keeps rows until its watermark passes them.
bool holdsRowsByTime(const Stage& stage);

}  // namespace foreshard::sql
