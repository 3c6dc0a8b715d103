#pragma once
// Finds the primary keys to which a query's filters limit a table. Pure.
#include "engine/common/base/bytes.h"
#include "engine/query/pipeline/plan.h"

#include <set>

namespace foreshard::sql {

// Packed keys. Nothing: the query needs all rows.
using WantedKeys = std::optional<std::set<Bytes>>;

// `table` has all columns of the plan's source with this index.
WantedKeys wantedKeys(const Plan& plan, std::size_t source, const Output& table);

}  // namespace foreshard::sql
