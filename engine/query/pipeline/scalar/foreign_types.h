#pragma once
// The types of a source database that are stored as text, but have their own order or equality.
// The first label of such a type is its name, and the others are its arguments. Pure.
#include "engine/query/pipeline/scalar/kernel.h"

#include <optional>

namespace foreshard::sql {

enum class ForeignKind : std::uint8_t {
    kEnum,
    kOpenEnum,  // also accepts labels that were added later, which sort last
    kCitext,
    kCalendarInterval,
    kInet,
    kMacaddr,
    kMoney,
    kUnordered,    // only its equality is that of its text
    kIncomparable  // neither is
};

DataType foreignType(ForeignKind kind, std::vector<std::string> arguments = {});
std::optional<ForeignKind> foreignKindOf(DataType type);
inline bool hasMonths(DataType type)
{
    return foreignKindOf(type) == ForeignKind::kCalendarInterval;
}
// A CALENDAR_INTERVAL with kSeparateDays.
DataType postgresIntervalType();
inline bool hasSeparateDays(DataType type) { return hasMonths(type) && type.modifier != 0; }
// "ENUM('low', 'high')"
std::string foreignTypeText(DataType type);
bool isLabelOf(DataType enumeration, BytesView text);

// A cast to the result gives equal values one spelling, also within arrays. It is `type` itself if
// the database writes only one spelling, unless the user has `written` one of the values.
DataType normalizedType(DataType type, bool isWritten = false);
bool isNormalized(DataType type);
// Applies that cast in place, so that two spellings tie in a sort.
void normalizeColumn(Column& column, ValueContext& context, bool isWritten = false);

// As appendStoredText().
bool appendForeignText(Bytes& out, BytesView written, DataType type);
// Compares as the values do. The texts themselves break a tie.
Bytes foreignSortKey(BytesView text, DataType type);

class FunctionTable;
// $months, $without_months and $with_months take a CALENDAR_INTERVAL apart and put it together.
// $days and $clock are the two parts of $without_months.
void addCalendarIntervalFunctions(FunctionTable& table);

}  // namespace foreshard::sql

template <>
inline constexpr std::array foreshard::kNames<foreshard::sql::ForeignKind> = {
    "ENUM",    "OPEN_ENUM", "CITEXT",    "CALENDAR_INTERVAL", "INET",
    "MACADDR", "MONEY",     "UNORDERED", "INCOMPARABLE"};
