#pragma once
// Applies SET time_zone to expressions. An empty zone changes nothing.
#include "engine/query/sql/binding/terms.h"
#include "engine/query/sql/problem.h"

namespace foreshard::sql::planner {

inline bool isInstant(DataType type)
{
    return type.kind == TypeKind::kTimestamp && type.form != TypeForm::kLocal;
}
// `words` has a blank before and after each word.
bool isListedIn(std::string_view words, const std::string& function);
// The function compares or chooses among values, which it converts to one type.
bool takesOneType(const std::string& function);
// False for UTC and for offsets.
bool hasClockChanges(const std::string& zone);

// As makeCall(), but calendar functions get local times. A date, local time or text beside an
// instant is converted.
Result<Scalar> makeCallInZone(const std::string& function, Scalars arguments,
                              const std::string& zone);
// The value that a cast to `type` starts from.
Result<Scalar> operandInZone(Scalar value, DataType type, const std::string& zone);

}  // namespace foreshard::sql::planner
