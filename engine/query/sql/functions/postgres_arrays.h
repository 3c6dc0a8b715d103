#pragma once
// The rules for arrays that only the dialect postgresql has. Errors have no position.
#include "engine/common/base/result.h"
#include "engine/query/sql/binding/terms.h"

namespace foreshard::sql::planner {

// With the elements of all dimensions in one. Other values are returned unchanged.
Result<Scalar> flattenedArray(Scalar value);
// {1,2}
Result<Scalar> postgresTextOfArray(Scalar array, const std::string& zone);
// Prepares the arrays among a call's arguments for the function of the dialect flink.
Status convertArrays(const std::string& name, Scalars& arguments, const std::string& zone);

}  // namespace foreshard::sql::planner
