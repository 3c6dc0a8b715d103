#pragma once
// Values of a source that a column's type cannot hold as they are. Pure.
#include "engine/query/pipeline/row_batch.h"

namespace foreshard::sql {

// Whether `type` would drop digits of a number, or of one within an array or a row. A DOUBLE keeps
// a number that was printed from a double.
bool losesDigits(BytesView text, DataType type);

// Adds the rows whose value an inferred type would change: a number would lose digits, its leading
// zeros or its plus sign, and a date its time of day.
void addChangedValues(const TextColumn& texts, DataType type, bool isJson,
                      std::vector<std::size_t>& invalid);

// Accepts those `invalid` rows that are NaN or infinite, as a changelog does: a number is NULL, and
// a time is the first or the last one. Returns how many have become NULL.
std::size_t readNonFiniteValues(const TextColumn& texts, std::vector<std::size_t>& invalid,
                                Column& column);

}  // namespace foreshard::sql
