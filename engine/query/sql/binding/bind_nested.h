#pragma once
// Binds the syntax that makes arrays and reads the parts of arrays and ROW values.
//
// Flink's dialect has two kinds of parts that remain JSON, because the manual says so: the
// members of a ROW, and the numbers of a computed array. Their type records what they hold, which
// comparisons, sorting and aggregates use.
#include "engine/query/sql/binding/bind_expression.h"

namespace foreshard::sql::planner {

// ARRAY[...]. Elements without a common type give an array of JSON.
Result<Scalar> bindArray(const Catalog& catalog, TextPosition at, Scalars elements);
// value.name
Result<Scalar> bindMember(const Catalog& catalog, TextPosition at, const Scalar& value,
                          const std::string& name);
// An A_Indirection: subscripts, slices and members.
Result<Scalar> bindPath(const Catalog& catalog, const Syntax& node, ExpressionBinder& binder);
// Gives the JSON of an element of `array` its type.
Result<Scalar> typedElement(const Catalog& catalog, DataType array, Scalar element);
// An A_Expr of the form `operand symbol ANY(array)`, or with ALL.
Result<Scalar> bindQuantifier(const Catalog& catalog, const Syntax& node, const Scalar& operand,
                              const Scalar& array);

}  // namespace foreshard::sql::planner
