#pragma once
// Replaces the joins of a large input with small tables by star joins. Needs SourceTable::bytes.
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql::planner {

void joinSmallTables(Plan& plan);

}  // namespace foreshard::sql::planner
