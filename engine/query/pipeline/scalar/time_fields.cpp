#include "engine/query/pipeline/scalar/time_fields.h"

#include "engine/common/model/job/event_time.h"
#include "engine/query/pipeline/scalar/text/unicode_text.h"

#include <charconv>
#include <chrono>

namespace foreshard::sql {
namespace {

constexpr std::int64_t kWeekMs = 7 * kDayMs;
constexpr std::int64_t kFirstMondayMs = 4 * kDayMs;
constexpr std::int64_t kJulianDayOf1970 = 2'440'588;

std::int64_t monthStart(std::int64_t year, std::int64_t month)
{
    const std::chrono::sys_days day =
        std::chrono::year(static_cast<int>(year)) / static_cast<int>(month) / 1;
    return day.time_since_epoch().count() * kDayMs;
}

std::int64_t monthLength(std::int64_t year, std::int64_t month)
{
    return (monthStart(year + month / 12, month % 12 + 1) - monthStart(year, month)) / kDayMs;
}

std::int64_t weekStart(std::int64_t ms)
{
    return floorTo(ms - kFirstMondayMs, kWeekMs) + kFirstMondayMs;
}

// An ISO week belongs to the year of its Thursday.
std::int64_t thursdayOf(std::int64_t ms) { return weekStart(ms) + 3 * kDayMs; }

std::int64_t daysIntoYear(std::int64_t ms)
{
    return (ms - monthStart(civilDateOf(ms).year, 1)) / kDayMs;
}

bool isSingularOrPlural(BytesView name, BytesView singular)
{
    if (name.size() > 2 && (name.ends_with('s') || name.ends_with('S'))) name.remove_suffix(1);
    return unicode::equalIgnoringAsciiCase(name, singular);
}

}  // namespace

CivilDate civilDateOf(std::int64_t ms)
{
    const std::chrono::year_month_day date{
        std::chrono::sys_days(std::chrono::days(floorTo(ms, kDayMs) / kDayMs))};
    return {int{date.year()}, unsigned{date.month()}, unsigned{date.day()}};
}

std::optional<std::int64_t> midnightOf(CivilDate date)
{
    if (date.year < 1 || date.year > 9999 || date.month < 1 || date.month > 12 || date.day < 1
        || date.day > monthLength(date.year, date.month))
        return std::nullopt;
    return monthStart(date.year, date.month) + (date.day - 1) * kDayMs;
}

std::optional<std::int64_t> addMonths(std::int64_t ms, std::int64_t months)
{
    constexpr std::int64_t kMonthsEnd = 120'000;
    const CivilDate date = civilDateOf(ms);
    const std::int64_t index = date.year * 12 + date.month - 1 + std::min(months, kMonthsEnd);
    if (index < 12 || index >= kMonthsEnd) return std::nullopt;
    const std::int64_t year = index / 12;
    const std::int64_t month = index % 12 + 1;
    const std::int64_t day = std::min(date.day, monthLength(year, month));
    return monthStart(year, month) + (day - 1) * kDayMs + ms - floorTo(ms, kDayMs);
}

std::int64_t truncateTime(std::int64_t ms, CalendarSpan unit)
{
    if (unit.months == 0) return unit.ms == kWeekMs ? weekStart(ms) : floorTo(ms, unit.ms);
    const CivilDate date = civilDateOf(ms);
    // A decade begins with a year that ends in 0, and longer periods with one that ends in 1.
    if (const std::int64_t years = unit.months / 12; years > 1)
        return monthStart(years == 10 ? floorTo(date.year, 10) : floorTo(date.year - 1, years) + 1,
                          1);
    return monthStart(date.year, floorTo(date.month - 1, unit.months) + 1);
}

std::optional<CalendarSpan> timeUnitNamed(BytesView name)
{
    static constexpr std::pair<std::array<BytesView, 3>, CalendarSpan> kTimeUnits[] = {
        {{"millisecond", "msec", "ms"}, {0, 1}},
        {{"second", "sec", "s"}, {0, 1000}},
        {{"minute", "min", "m"}, {0, 60'000}},
        {{"hour", "hr", "h"}, {0, 3'600'000}},
        {{"day", "d"}, {0, kDayMs}},
        {{"week", "w"}, {0, kWeekMs}},
        {{"month", "mon"}, {1, 0}},
        {{"quarter"}, {3, 0}},
        {{"year", "yr", "y"}, {12, 0}}};
    for (const auto& [words, unit] : kTimeUnits) {
        for (const BytesView word : words)
            if (!word.empty() && isSingularOrPlural(name, word)) return unit;
    }
    return std::nullopt;
}

std::optional<TimeField> timeFieldNamed(BytesView name)
{
    using enum TimeField;
    static constexpr std::pair<BytesView, TimeField> kFieldNames[] = {
        {"year", kYear},
        {"isoyear", kIsoYear},
        {"decade", kDecade},
        {"century", kCentury},
        {"millennium", kMillennium},
        {"quarter", kQuarter},
        {"month", kMonth},
        {"week", kWeek},
        {"day", kDay},
        {"dayofmonth", kDay},
        {"doy", kDayOfYear},
        {"dayofyear", kDayOfYear},
        {"dow", kDayOfWeek},
        {"dayofweek", kDayOfWeekFromOne},
        {"isodow", kIsoDayOfWeek},
        {"hour", kHour},
        {"minute", kMinute},
        {"second", kSecond},
        {"millisecond", kMillisecondOfMinute}};
    for (const auto& [word, field] : kFieldNames)
        if (isSingularOrPlural(name, word)) return field;
    return std::nullopt;
}

std::int64_t timeFieldOf(std::int64_t ms, TimeField field)
{
    using enum TimeField;
    const std::int64_t clock = ms - floorTo(ms, kDayMs);
    switch (field) {
        case kYear:
            return civilDateOf(ms).year;
        case kShortYear:
            return civilDateOf(ms).year % 100;
        case kIsoYear:
            return civilDateOf(thursdayOf(ms)).year;
        case kDecade:
            return civilDateOf(ms).year / 10;
        case kCentury:
            return (civilDateOf(ms).year + 99) / 100;
        case kMillennium:
            return (civilDateOf(ms).year + 999) / 1000;
        case kThousandsOfYear:
            return civilDateOf(ms).year / 1000;
        case kJulianDay:
            return (ms - clock) / kDayMs + kJulianDayOf1970;
        case kIsoDayOfYear:
            return (timeFieldOf(ms, kWeek) - 1) * 7 + timeFieldOf(ms, kIsoDayOfWeek);
        case kWeekOfYear:
            return daysIntoYear(ms) / 7 + 1;
        case kWeekOfMonth:
            return (civilDateOf(ms).day + 6) / 7;
        case kQuarter:
            return (civilDateOf(ms).month + 2) / 3;
        case kMonth:
            return civilDateOf(ms).month;
        case kWeek:
            return daysIntoYear(thursdayOf(ms)) / 7 + 1;
        case kDay:
            return civilDateOf(ms).day;
        case kDayOfYear:
            return daysIntoYear(ms) + 1;
        case kDayOfWeek:
            return timeFieldOf(ms, kIsoDayOfWeek) % 7;
        case kDayOfWeekFromOne:
            return timeFieldOf(ms, kDayOfWeek) + 1;
        case kIsoDayOfWeek:
            return (ms - weekStart(ms)) / kDayMs + 1;
        case kHalfDay:
            return clock / (kDayMs / 2);
        case kHour:
            return clock / 3'600'000;
        case kHour12:
            return (clock / 3'600'000 + 11) % 12 + 1;
        case kMinute:
            return clock / 60'000 % 60;
        case kSecond:
            return clock / 1000 % 60;
        case kSecondOfDay:
            return clock / 1000;
        case kFraction:
            return clock % 1000;
        case kMillisecondOfMinute:
            break;
    }
    return clock % 60'000;
}

std::int64_t resolutionOf(TimeField field)
{
    if (field < TimeField::kHalfDay) return kDayMs;
    if (field < TimeField::kMinute) return 3'600'000;
    if (field == TimeField::kMinute) return 60'000;
    return field < TimeField::kFraction ? 1000 : 1;
}

void appendPadded(Bytes& out, std::int64_t number, std::size_t digits)
{
    std::array<char, 20> buffer{};
    const BytesView text(buffer.begin(),
                         std::to_chars(buffer.begin(), buffer.end(), std::abs(number)).ptr);
    if (number < 0) out += '-';
    if (text.size() < digits) out.append(digits - text.size(), '0');
    out += text;
}

BytesView ordinalSuffix(BytesView digits)
{
    if (digits.size() > 1 && digits[digits.size() - 2] == '1') return "th";
    if (digits.ends_with('1')) return "st";
    return digits.ends_with('2') ? "nd" : digits.ends_with('3') ? "rd" : "th";
}

Bytes romanNumeral(std::int64_t number)
{
    static constexpr std::pair<std::int64_t, BytesView> kRomanParts[] = {
        {1000, "M"}, {900, "CM"}, {500, "D"}, {400, "CD"}, {100, "C"}, {90, "XC"}, {50, "L"},
        {40, "XL"},  {10, "X"},   {9, "IX"},  {5, "V"},    {4, "IV"},  {1, "I"}};
    Bytes numeral;
    for (const auto& [value, letters] : kRomanParts)
        for (; number >= value; number -= value)
            numeral += letters;
    return numeral;
}

}  // namespace foreshard::sql
