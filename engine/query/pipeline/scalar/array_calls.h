#pragma once
// Type checking of the calls and casts that involve arrays and ROW members.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/plan_steps.h"

#include <functional>

namespace foreshard::sql {

using ElementCast = std::function<Result<Scalar>(Scalar element)>;
using ElementTest = std::function<Result<Scalar>(Scalar operand, Scalar element)>;

std::size_t dimensionsOf(DataType type);
// `type` with another innermost type.
DataType withInnermost(DataType type, DataType innermost);
// The type of an array that a function has made from this one; see DataType::isLoose.
DataType computedArray(DataType array);
// The type that holds the elements of both, which may be arrays. Nothing: they have none but JSON.
std::optional<DataType> commonElementType(DataType a, DataType b);
// The type that a text literal takes next to an array, or one of its elements: `type`, unless that
// would round the literal.
DataType literalArrayType(const Scalar& literal, DataType type);
// Of a function that returns an array.
DataType arrayResultType(const std::string& name, const std::vector<Scalar>& arguments);

// The type that JSON was declared to hold; any other type unchanged.
DataType declaredTypeOf(DataType type);
// ARRAY[...] of elements that are cast to this type.
Result<Scalar> makeArray(std::vector<Scalar> elements, DataType element);
// Gives the arrays and elements that a function combines one element type, if they have one.
void adaptArrayArguments(const std::string& name, std::vector<Scalar>& arguments);
// Makes the call again with other types where that is more exact, or the only valid way: a ROW
// member is compared in its declared type, and a loose element may be used as JSON.
Result<Scalar> callOnNestedParts(const std::string& name, std::vector<Scalar> arguments,
                                 Result<Scalar> (*call)(const std::string&, std::vector<Scalar>));

// Whether a cast needs castElements().
bool castsElements(DataType from, DataType to);
// Converts an array, JSON or a text. An element that fails becomes NULL, and is counted.
Result<Scalar> castElements(Scalar value, DataType type, const ElementCast& cast);
// Whether the test holds for any or all elements of an array, which may be plain JSON.
Result<Scalar> testElements(Scalar operand, Scalar array, bool needsAll, const ElementTest& test);

}  // namespace foreshard::sql
