#pragma once
// Type names and literals.
#include "engine/query/sql/syntax.h"

namespace foreshard::sql::planner {

// The type of a TypeName, without its array bounds.
Result<DataType> bindElementType(const Syntax& typeName);
DataType withArrayBounds(DataType element, const Syntax& typeName);
Result<DataType> bindType(const Syntax& typeName);
Result<Scalar> bindCast(Scalar value, const Syntax& typeName);
Result<Scalar> bindLiteral(const Syntax& constant);

}  // namespace foreshard::sql::planner
