#pragma once
// Which texts of a field count as numbers, and how a computed number is written as a field. Pure.
#include "engine/connectors/expression/sql_value.h"
#include "engine/connectors/expression/statement.h"

#include <array>

namespace foreshard {

// NULL: it is no number for that use. Nor is a long id, unless it is used in arithmetic.
SqlValue fieldNumber(BytesView text, FieldUse use);

using NumberBuffer = std::array<char, 40>;

// What std::to_string or realText gives, as a view into `buffer`. REQUIRES: number.isNumber().
BytesView writeNumber(SqlValue number, NumberBuffer& buffer);

}  // namespace foreshard
