#pragma once
// The types of results that depend on the types of the arguments.
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql {

// A DECIMAL if so many digits fit into 64 bits, and otherwise a NUMERIC.
DataType decimalType(int wholeDigits, int scale);
// Of a written number without an exponent. Nothing: it is not one.
std::optional<DataType> typeOfNumeral(std::string_view text);
// The type to which both convert implicitly.
std::optional<DataType> commonType(DataType a, DataType b);
// Of + - * / % mod or div. REQUIRES: both types are exact, and not both are BIGINT.
DataType exactResultType(const std::string& name, DataType a, DataType b);
DataType sumType(DataType argument);
// Of an overload whose result has this kind.
DataType resultType(const std::string& name, TypeKind kind, const std::vector<Scalar>& arguments);

}  // namespace foreshard::sql
