#pragma once
// Conditions on now() in WHERE, whose rows appear and expire as the clock advances.
#include "engine/query/sql/graph.h"

namespace foreshard::sql::planner {

// Moves the conjuncts that use the column `clock` into a node above `rows`. Fails for a condition
// that could change its value more than once.
Result<Node*> filterByClock(Graph& graph, Node* rows, ColumnId clock, Scalars& conjuncts,
                            TextPosition at);

}  // namespace foreshard::sql::planner
