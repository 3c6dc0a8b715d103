#pragma once
// Describes the stages of a plan. explainPlan() is declared in compile.h.
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql::planner {

// Sets Stage::name and Stage::summary.
void nameStages(Plan& plan);

}  // namespace foreshard::sql::planner
