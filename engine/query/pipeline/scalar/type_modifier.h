#pragma once
// The limits that a declared type has in the dialect postgresql. DataType::modifier holds:
//
//     BIGINT            16 or 32 bits          DOUBLE            kRealBits
//     DECIMAL(p, s)     p                      CHAR, VARCHAR     the length
//     TIMESTAMP, TIME   the precision plus 1   DATE, UUID        kStrictInput
//     INTERVAL          an IntervalDays        plain NUMERIC     kTrimmedScale
//     CALENDAR_INTERVAL kSeparateDays          a source's array  kStrictInput, in both dialects
//
// A modifier describes values. Only sources and the function $pg_fit enforce it.
#include "engine/query/pipeline/row_batch.h"

#include <optional>

namespace foreshard::sql {

inline constexpr std::uint16_t kSmallintBits = 16;
inline constexpr std::uint16_t kIntBits = 32;
// A REAL is stored as the double that has its shortest digits, so every output prints those.
inline constexpr std::uint16_t kRealBits = 32;
inline constexpr std::uint16_t kFullTimePrecision = 7;
inline constexpr std::uint16_t kStrictInput = 1;
// PostgreSQL's value has no trailing zeros either.
inline constexpr std::uint16_t kTrimmedScale = 1;
// As in PostgreSQL, 24 hours do not become a day.
inline constexpr std::uint16_t kSeparateDays = 1;

// In ChangeRules::timeDigits, of a column of decimals: a value with more places is a fault.
inline constexpr std::uint8_t kKeepsAllPlaces = 1;

// What each 24 hours of an interval stand for. PostgreSQL stores days apart from hours.
enum IntervalDays : std::uint16_t {
    kDaysOrHours,
    kCalendarDays,
    kOnlyHours
};

constexpr bool isReal(DataType type)
{
    return type.kind == TypeKind::kDouble && type.modifier == kRealBits;
}
constexpr bool isPaddedChar(DataType type)
{
    return type.form == TypeForm::kChar && type.modifier > 0;
}

// Of a value that has either type.
std::uint16_t commonModifier(DataType a, DataType b);
// "SMALLINT", "VARCHAR(20)"
std::string declaredTypeText(DataType type);

// The value within the type's limits, rounded if necessary. Nothing: it does not fit.
// REQUIRES, of both: the value is not NULL.
std::optional<std::int64_t> fittedCell(std::int64_t cell, DataType type);
std::optional<BytesView> fittedText(BytesView stored, DataType type);
// Applies the modifier to a row that was just read from `written`. False: the row is now NULL.
// The watermark has already applied the offset of an event time, so a local one must have none.
bool fitWrittenValue(Column& column, std::size_t row, BytesView written, bool isEventTime = false);

// The offset at the end of a written time, east of UTC; 0 if it has none.
std::int64_t writtenOffsetMs(BytesView text);
// A CHAR(n) with its trailing blanks.
Bytes paddedText(BytesView text, std::size_t length);

}  // namespace foreshard::sql
