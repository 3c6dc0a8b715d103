#pragma once
// ARRAY(query), and the sort keys that a query does not select.
#include "engine/query/sql/catalog.h"

namespace foreshard::sql::planner {

// Appends the sort keys that the select list lacks, after its `shownColumns` columns.
Result<Relation> bindWithSortKeys(Syntax& select, Catalog& catalog, std::size_t& shownColumns);

// One row with the array of the query's values, in its order.
Result<Relation> bindArrayQuery(Syntax select, Catalog& catalog);

}  // namespace foreshard::sql::planner
