#pragma once
// Gives calls and casts the meaning that they have in the job's dialect and time zone.
#include "engine/query/sql/binding/subquery.h"

namespace foreshard::sql::planner {

// `name` is as for makeCall().
Result<Scalar> bindCall(const Catalog& catalog, TextPosition at, const std::string& name,
                        Scalars arguments);
// CAST(value AS type)
Result<Scalar> bindConversion(const Catalog& catalog, Scalar value, const Syntax& typeName);
// IN, ANY and ALL convert as Flink's dialect does. Refuses the types for which that matters.
Status checkComparedTypes(const Catalog& catalog, const Subquery& subquery);
// The cast of a value that is stored in a column or passed to a function.
Result<Scalar> bindAssignment(const Catalog& catalog, TextPosition at, Scalar value, DataType type);

}  // namespace foreshard::sql::planner
