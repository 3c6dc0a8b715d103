#pragma once
// Binds the types of scalar/foreign_types.h, and expresses calls on them by ordinary functions.
#include "engine/query/sql/graph.h"
#include "engine/query/sql/syntax.h"

namespace foreshard::sql::planner {

// Nothing: the name is not that of a foreign type.
std::optional<Result<DataType>> bindForeignType(const Syntax& typeName);

using OrdinaryCall = std::function<Result<Scalar>(const std::string& name, Scalars arguments)>;
// Passes a call without foreign arguments to `call` unchanged.
Result<Scalar> callOnForeignTypes(const std::string& name, Scalars arguments,
                                  const OrdinaryCall& call);

// sum() and avg() of a CALENDAR_INTERVAL aggregate its months and its rest separately.
bool aggregatesMonths(const BoundCall& call);
Result<Scalar> aggregateWithMonths(BoundCall call,
                                   const std::function<Result<Scalar>(BoundCall)>& record);

}  // namespace foreshard::sql::planner
