#pragma once
// Writes values as PostgreSQL does, for clients and for the casts of the dialect postgresql.
#include "engine/common/model/job/time_zone.h"
#include "engine/query/pipeline/scalar/kernel.h"
#include "engine/query/pipeline/scalar/value_text.h"

namespace foreshard::sql {

// The type of ROW(a, b), or of a table's whole row, whose members have no names. A ROW that a table
// declares is JSON instead.
bool isRecord(DataType type);
// One column for each member, with one row. They may point into `record`.
std::vector<Column> membersOfRecord(BytesView record, DataType type, ValueContext& context);

// REQUIRES, of both: the value is not NULL.
void appendPostgresText(Bytes& out, const Operand& values, std::size_t row, const TimeZone& zone);
// Of an INTERVAL or a CALENDAR_INTERVAL.
CalendarSpan spanOfValue(const Operand& values, std::size_t row);

// "1 year 2 mons -3 days +30:00:00.5"
void appendPostgresInterval(Bytes& out, CalendarSpan span);

class FunctionTable;
void addPostgresTextFunctions(FunctionTable& table);

}  // namespace foreshard::sql
