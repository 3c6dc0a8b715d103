#pragma once
// Adds the operations of a query to the catalog's graph.
#include "engine/query/sql/catalog.h"

namespace foreshard::sql::planner {

// A subquery of IN or EXISTS hands its conditions on the outer query's columns to the join.
struct Correlation {
    const Relation& outer;
    Scalars conjuncts = {};
};

Result<Relation> bindQuery(const Syntax& select, Catalog& catalog,
                           Correlation* correlation = nullptr);
// Appends the queries of a WITH clause to the catalog's entries. The caller removes them.
Status bindWith(const Syntax& with, Catalog& catalog);
Result<Relation> bindFrom(const Syntax& items, Catalog& catalog);
// tumble(), hop() or session().
Result<Relation> bindWindows(const Syntax& call, Catalog& catalog);
Status bindWhere(const Syntax& condition, Relation& rows, Catalog& catalog,
                 Correlation* correlation);

}  // namespace foreshard::sql::planner
