#pragma once
// Adds a statement's table or view to the catalog, and its output to the graph's roots.
#include "engine/query/sql/catalog.h"

namespace foreshard::sql::planner {

Status bindStatement(const Syntax& statement, Catalog& catalog);

}  // namespace foreshard::sql::planner
