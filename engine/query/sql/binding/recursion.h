#pragma once
// A query of WITH RECURSIVE that reads itself. To the queries around it, it is a table, whose rows
// a BatchQuery computes first.
#include "engine/query/sql/catalog.h"

namespace foreshard::sql::planner {

struct Recursion {
    Output result;
    Output previous;  // the rows that the last round has added
    // These two have the columns of the result. Only the second reads `previous`.
    Root first;
    Root next;
    bool isDistinct = false;
};

// Of a CommonTableExpr.
bool readsItself(const Syntax& query);
// Adds to the catalog's recursions, and returns the rows of the result.
Result<Relation> bindRecursion(const Syntax& query, Catalog& catalog);

}  // namespace foreshard::sql::planner
