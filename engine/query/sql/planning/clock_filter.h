#pragma once
// Turns conditions on the clock into ClockNodes. The clock is a column in these expressions.
#include "engine/query/sql/graph.h"

namespace foreshard::sql::planner {

// Moves the conjuncts that change their value at most once, and need only `rows`, into a node
// above `rows`.
Node* filterByClock(Graph& graph, Node* rows, ColumnId clock, Scalars& conjuncts);

// Collects comparisons with the clock, whose values a node then appends to the rows.
class ClockTests {
public:
    ClockTests(Graph& graph, Node* rows, ColumnId clock) : graph_(graph), rows_(rows), node_{clock}
    {
    }

    // Replaces each comparison that changes at most once, and needs only the rows, by a column.
    void extractFrom(Scalar& value);
    // The rows with those columns.
    Node* build();

private:
    Graph& graph_;
    Node* rows_;
    ClockNode node_;
};

}  // namespace foreshard::sql::planner
