#pragma once
// The Gregorian calendar on milliseconds since 1970, without time zones.
#include "engine/query/pipeline/scalar/value_text.h"

namespace foreshard::sql {

struct CivilDate {
    std::int64_t year = 1970;
    std::int64_t month = 1;
    std::int64_t day = 1;
};

CivilDate civilDateOf(std::int64_t ms);
// Nothing: there is no such day in the years 1 to 9999.
std::optional<std::int64_t> midnightOf(CivilDate date);
// A day that the month lacks becomes its last day. Nothing: out of range.
std::optional<std::int64_t> addMonths(std::int64_t ms, std::int64_t months);
// Weeks begin on Monday.
std::int64_t truncateTime(std::int64_t ms, CalendarSpan unit);

// "day", "Hours", "min"
std::optional<CalendarSpan> timeUnitNamed(BytesView name);

enum class TimeField : std::uint8_t {
    kYear,
    kShortYear,
    kIsoYear,
    kDecade,
    kCentury,
    kMillennium,
    kThousandsOfYear,
    kJulianDay,
    kIsoDayOfYear,
    kWeekOfYear,  // from 1 January
    kWeekOfMonth,
    kQuarter,
    kMonth,
    kWeek,
    kDay,
    kDayOfYear,
    kDayOfWeek,  // Sunday is 0
    kDayOfWeekFromOne,
    kIsoDayOfWeek,  // Sunday is 7
    kHalfDay,
    kHour,
    kHour12,
    kMinute,
    kSecond,
    kSecondOfDay,
    kFraction,  // of the second, in milliseconds
    kMillisecondOfMinute
};
inline constexpr std::size_t kTimeFields =
    static_cast<std::size_t>(TimeField::kMillisecondOfMinute) + 1;

std::optional<TimeField> timeFieldNamed(BytesView name);
std::int64_t timeFieldOf(std::int64_t ms, TimeField field);
// The field changes only at multiples of this many milliseconds.
std::int64_t resolutionOf(TimeField field);

// With leading zeros up to `digits`.
void appendPadded(Bytes& out, std::int64_t number, std::size_t digits);
// "st", "nd", "rd" or "th", after a text that ends with a number's digits.
BytesView ordinalSuffix(BytesView digits);
// In upper case. REQUIRES: 0 <= number < 4000.
Bytes romanNumeral(std::int64_t number);

}  // namespace foreshard::sql
