#pragma once
#include "engine/query/sql/catalog.h"

namespace foreshard::sql::planner {

// For DataType::differsInPostgres of the result of a function or an aggregate.
bool resultDiffersInPostgres(const std::string& name, const Scalars& arguments);

}  // namespace foreshard::sql::planner
