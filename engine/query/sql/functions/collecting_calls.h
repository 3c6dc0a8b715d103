#pragma once
// The aggregates that keep their values in order: percentiles, string_agg(), array_agg(), and first
// and last values with ORDER BY.
#include "engine/query/sql/graph.h"

namespace foreshard::sql::planner {

// Gives such a call the form that the operators take: one argument, a constant and sort keys.
// Other calls stay as they are.
Status adaptCollectingCall(BoundCall& call, bool isWithinGroup);

}  // namespace foreshard::sql::planner
