#pragma once
// Converts a text that a client has written to a value of a declared type, as PostgreSQL does in an
// assignment. INSERT, COPY, HTTP, and the casts and sources of the dialect postgresql share it.
#include "engine/common/model/job/time_zone.h"
#include "engine/query/pipeline/scalar/kernel.h"

#include <expected>

namespace foreshard::sql {

// Such a value is refused, because its unit is unknown.
bool isNumberForTime(BytesView text, DataType type);
// Whether the row is a DOUBLE that has become 0, although its text is another number.
bool underflows(BytesView text, const Column& column, std::size_t row);

// Appends a value within the limits of the column's type, or says why the text is none. `zone`
// applies to an instant without an offset. An array may be in PostgreSQL's form or in JSON.
std::expected<void, SqlState> appendInputValue(Column& column, BytesView text, const TimeZone& zone,
                                               ValueContext& context);
// The same for the JSON text of an array's element that is not null. Appends what the array stores.
// `isQuoted`: an element of the type JSON is written as a string with its text.
std::expected<void, SqlState> appendInputElement(Bytes& out, BytesView element, DataType type,
                                                 const TimeZone& zone, bool isQuoted = false);

class FunctionTable;
// $pg_input(text, zone) casts to a date, a time or an array of texts.
void addInputFunctions(FunctionTable& table);

}  // namespace foreshard::sql
