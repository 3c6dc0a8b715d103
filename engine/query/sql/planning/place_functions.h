#pragma once
// Moves Lua calls from the edge into function stages, wherever that keeps the results.
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql::planner {

void placeFunctions(Plan& plan);

}  // namespace foreshard::sql::planner
