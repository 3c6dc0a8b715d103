#pragma once
// Rewrites a correlated subquery, which uses columns of the outer query's rows, so that an ordinary
// join can combine the two.
#include "engine/query/sql/graph.h"

namespace foreshard::sql::planner {

struct JoinInput {
    Node* node = nullptr;
    Scalars conjuncts = {};  // that select its rows for an outer row
    // It reads the distinct values of the outer columns, which must therefore never expire.
    bool readsOuterRows = false;
};

// Those of `outer` that the query uses.
ColumnSet outerColumnsOf(Node* query, const ColumnSet& outer);

// The result has the columns of `query`, whose nodes may be changed.
Result<JoinInput> decorrelate(Graph& graph, Node* outerRows, Node* query);

}  // namespace foreshard::sql::planner
