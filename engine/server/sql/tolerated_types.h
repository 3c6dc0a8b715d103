#pragma once
// Which changes of a database table's types a plan survives. Pure.
#include "engine/query/pipeline/plan.h"

namespace foreshard {

// Replaces each of the catalog's types by the widest that the plan could read as well, so that the
// source stops only for a change that matters.
sql::SourceTable withToleratedTypes(sql::SourceTable table, sql::SqlDialect dialect,
                                    const std::vector<sql::DataType>& orderedEnums);

}  // namespace foreshard
