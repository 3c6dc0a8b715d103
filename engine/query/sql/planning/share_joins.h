#pragma once
// Merges equal joins. Their filters on one side may differ, and then move above the join.
#include "engine/query/sql/graph.h"

namespace foreshard::sql::planner {

// REQUIRES: none of the nodes reads another, and equal inputs are already merged.
void shareJoins(const std::vector<Node*>& nodes, Graph& graph);

}  // namespace foreshard::sql::planner
