#pragma once
// Divides the condition of a join or lookup into keys, time bounds and the rest.
#include "engine/query/sql/planning/timeline.h"

namespace foreshard::sql::planner {

// Also sets the node's traits.
Status chooseJoin(Node& node, JoinNode& join, Graph& graph, Timeline& timeline);
Status chooseLookup(Node& node, LookupNode& lookup, Graph& graph);

}  // namespace foreshard::sql::planner
