#pragma once
// Type checking of SQL operators and scalar functions.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/scalar/result_types.h"

namespace foreshard::sql {

// `name` is a function in lower case, or one of: + - * / % || = <> < <= > >= -> ->> ~ negate and or
// not is_null is_distinct is_true like ilike, `in` (value, list...), and `case` (condition, result,
// ..., else). Constants are folded, and a text literal adapts to the type that is needed.
// kNotFound: there is no such function. kInvalid names the argument types that it takes.
Result<Scalar> makeCall(const std::string& name, std::vector<Scalar> arguments);
Result<Scalar> makeCast(Scalar value, DataType type);
// A constant time without microseconds gets the unit of watermarks. Other values stay as they are.
Scalar inWholeMillis(Scalar value);
// An operator, or a function that only the planner may call.
bool isInternalFunction(const std::string& name);
std::vector<std::string> functionNames();
// As SQL, for `explain`.
std::string scalarText(const Scalar& scalar, const Fields& columns);

}  // namespace foreshard::sql
