#pragma once
// Moves work from the edge to the nodes that emit the rows.
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql::planner {

// A stage runs the filters and projections that all its consumers begin with, and takes over an
// output that only it feeds. REQUIRES: each output has a PassOperator, and these stages come last.
void fuseStages(Plan& plan);

}  // namespace foreshard::sql::planner
