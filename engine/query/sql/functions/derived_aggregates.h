#pragma once
// Aggregates that are formulas over those of the operators. They need no state of their own, so
// they follow retractions, windows and frames as those do.
#include "engine/query/sql/catalog.h"
#include "engine/query/sql/functions/postgres_rules.h"

namespace foreshard::sql::planner {

// Those that reductionOf() lacks, and the window functions that it lacks.
std::vector<std::string> derivedAggregateNames();
bool isDerivedAggregate(const std::string& function);

// `record` takes a call as it would be written. Other calls are passed to it unchanged.
Result<Scalar> deriveAggregate(
    const Catalog& catalog, BoundCall call, bool isWithinGroup,
    const std::function<Result<Scalar>(BoundCall, bool isWithinGroup)>& record);

}  // namespace foreshard::sql::planner
