#pragma once
// Plans every use of now() that follows the clock, wherever the binder has put it.
#include "engine/query/sql/graph.h"

namespace foreshard::sql::planner {

// Stands for now() until followClock() has run. No plan contains it.
inline Scalar currentTime()
{
    return {Scalar::Kind::kCall, {TypeKind::kTimestamp}, kNullCell, "now"};
}

// Replaces the comparisons with currentTime() by ClockNodes, and refuses any other use of it that
// reaches an operator or an output. Comes before pushFilters().
Status followClock(Graph& graph);

}  // namespace foreshard::sql::planner
