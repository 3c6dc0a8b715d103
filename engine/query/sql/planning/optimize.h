#pragma once
// Applies the rewrites that save work but change no result: docs/internals/planning.md.
#include "engine/query/sql/compile.h"
#include "engine/query/sql/graph.h"

namespace foreshard::sql::planner {

// Comes between orderJoins() and chooseOperators().
void optimize(Graph& graph, const CompileOptions& options);
// Completes the former, once the stages exist.
void optimize(Plan& plan);

}  // namespace foreshard::sql::planner
