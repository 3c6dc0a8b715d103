#pragma once
// Applies SET time_zone to expressions. An empty zone changes nothing.
#include "engine/query/sql/problem.h"
#include "engine/query/sql/terms.h"

namespace foreshard::sql::planner {

// Calendar functions get local times. A date, local time or text beside an instant is converted.
Result<Scalars> argumentsInZone(const std::string& function, Scalars arguments,
                                const std::string& zone);
// The call, if its result depends on the zone in a way that its arguments cannot express.
std::optional<Result<Scalar>> callInZone(const std::string& function, const Scalars& arguments,
                                         const std::string& zone);
// The value that a cast to `type` starts from.
Result<Scalar> operandInZone(Scalar value, DataType type, const std::string& zone);

}  // namespace foreshard::sql::planner
