#pragma once
// Builds a formula from calls. The first error among its parts becomes that of the whole.
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/sql/binding/terms.h"

namespace foreshard::sql::planner {

using Formula = Result<Scalar>;

inline Formula formula(const std::string& name, std::initializer_list<Formula> parts)
{
    Scalars arguments;
    for (const Formula& part : parts) {
        if (!part.ok()) return part;
        arguments.push_back(*part);
    }
    return makeCall(name, std::move(arguments));
}

inline Formula formulaAs(const Formula& value, DataType type)
{
    return value.ok() ? makeCast(*value, type) : value;
}

inline Formula isPresent(const Formula& value)
{
    return formula("not", {formula("is_null", {value})});
}

// NULL unless the condition is true.
inline Formula onlyIf(const Formula& condition, const Formula& value)
{
    return formula("case", {condition, value, Scalar{}});
}

inline Scalar wholeNumber(std::int64_t number) { return literalOf(TypeKind::kBigint, number); }

}  // namespace foreshard::sql::planner
