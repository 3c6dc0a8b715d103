#pragma once
// Makes grouping, partitioning and sorting follow the types of scalar/foreign_types.h.
#include "engine/query/sql/graph.h"

namespace foreshard::sql::planner {

// Refuses an order or equality that only the source database knows. Returns the open enums on whose
// order the graph depends. Comes before pushFilters().
Result<std::vector<DataType>> compareForeignTypes(Graph& graph);

// The columns that identify a group. A normalized key is represented by the spelling that is shown.
ColumnSet shownKeyOf(const GroupNode& group);

}  // namespace foreshard::sql::planner
