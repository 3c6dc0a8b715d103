#include "engine/query/pipeline/scalar/time_input.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/model/job/event_time.h"
#include "engine/connectors/format/field_values.h"
#include "engine/query/pipeline/scalar/time_fields.h"
#include "engine/query/pipeline/scalar/type_modifier.h"

#include <algorithm>
#include <cmath>

namespace foreshard::sql {
namespace {

constexpr std::int64_t kMicrosPerHour = 3'600'000'000;

constexpr auto kWrittenMonths =
    std::to_array<BytesView>({"january", "february", "march", "april", "may", "june", "july",
                              "august", "september", "october", "november", "december"});
constexpr auto kWrittenWeekdays = std::to_array<BytesView>(
    {"monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"});

// The common ones of PostgreSQL's default set, in minutes east of UTC.
constexpr auto kZoneAbbreviations = std::to_array<std::pair<BytesView, int>>(
    {{"z", 0},      {"utc", 0},    {"gmt", 0},    {"ut", 0},      {"wet", 0},    {"bst", 60},
     {"cet", 60},   {"cest", 120}, {"eet", 120},  {"eest", 180},  {"jst", 540},  {"kst", 540},
     {"aest", 600}, {"aedt", 660}, {"nzst", 720}, {"nzdt", 780},  {"hst", -600}, {"est", -300},
     {"edt", -240}, {"cst", -360}, {"cdt", -300}, {"mst", -420},  {"mdt", -360}, {"pst", -480},
     {"pdt", -420}, {"ast", -240}, {"adt", -180}, {"akst", -540}, {"akdt", -480}});

// From 1. 0: the word is neither one of the names nor its first three letters.
std::int64_t numberOfName(std::span<const BytesView> names, BytesView word)
{
    const auto found = std::ranges::find_if(
        names, [word](BytesView name) { return name == word || name.substr(0, 3) == word; });
    return found == names.end() ? 0 : found - names.begin() + 1;
}

// What a text says. A part may occur only once.
struct TimeParts {
    std::optional<std::int64_t> year = {};
    std::optional<std::int64_t> month = {};
    std::optional<std::int64_t> day = {};
    std::optional<std::int64_t> clockMicros = {};
    std::optional<std::int64_t> offsetMs = {};
    std::optional<TimeZone> zone = {};

    std::optional<std::int64_t> midnightMs() const
    {
        return year && month && day ? midnightOf({*year, *month, *day}) : std::nullopt;
    }
};

class TimePartsReader {
public:
    explicit TimePartsReader(BytesView text) : rest_(text) {}

    std::optional<TimeParts> read()
    {
        while (isValid_) {
            takeWhile([](unsigned char c) { return std::isspace(c) != 0 || c == ','; });
            if (rest_.empty()) return parts_;
            if (rest_[0] == '+' || rest_[0] == '-')
                set(parts_.offsetMs, takeOffsetMs());
            else if (const BytesView digits = takeDigits(); !digits.empty())
                readAfter(digits);
            else
                readWord();
        }
        return std::nullopt;
    }

private:
    template <class Test>
    BytesView takeWhile(Test test)
    {
        const BytesView taken(rest_.begin(), std::ranges::find_if_not(rest_, test));
        rest_.remove_prefix(taken.size());
        return taken;
    }
    BytesView takeDigits()
    {
        return takeWhile([](char c) { return c >= '0' && c <= '9'; });
    }
    BytesView takeLetters()
    {
        return takeWhile([](unsigned char c) { return std::isalpha(c) != 0; });
    }
    bool accept(char sign)
    {
        if (!rest_.starts_with(sign)) return false;
        rest_.remove_prefix(1);
        return true;
    }
    void need(bool holds) { isValid_ = isValid_ && holds; }
    void set(std::optional<std::int64_t>& part, std::int64_t value)
    {
        need(!part);
        part = value;
    }
    std::int64_t numberOf(BytesView digits, std::int64_t max)
    {
        std::int64_t number = 0;
        for (const char digit : digits.substr(0, 4))
            number = number * 10 + (digit - '0');
        need(!digits.empty() && digits.size() <= 4 && number <= max);
        return number;
    }

    // A year of two digits is refused, because it could also be a day.
    void setDate(BytesView year, std::int64_t month, BytesView day)
    {
        need(year.size() == 4);
        set(parts_.year, numberOf(year, 9999));
        set(parts_.month, month);
        set(parts_.day, numberOf(day, 31));
    }

    void readDate(BytesView first, char separator)
    {
        const BytesView name = takeLetters();
        const BytesView second = name.empty() ? takeDigits() : name;
        need(accept(separator));
        const BytesView third = takeDigits();
        const std::int64_t month =
            name.empty() ? numberOf(second, 31) : numberOfName(kWrittenMonths, lowerCase(name));
        if (first.size() == 4) return setDate(first, month, third);
        if (!name.empty()) return setDate(third, month, first);
        need(separator == '/');
        setDate(third, numberOf(first, 12), second);
    }

    void readClock(BytesView hours, BytesView minutes, BytesView seconds)
    {
        std::int64_t micros = numberOf(hours, 24) * kMicrosPerHour
                              + numberOf(minutes, 59) * 60'000'000
                              + (seconds.empty() ? 0 : numberOf(seconds, 60) * 1'000'000);
        if (const char* const point = rest_.data(); !seconds.empty() && accept('.')) {
            const BytesView fraction(point, takeDigits().size() + 1);
            micros += std::llrint(parseNumber(fraction).value_or(0) * 1e6);
        }
        need(micros <= 24 * kMicrosPerHour && minutes.size() <= 2 && seconds.size() <= 2);
        set(parts_.clockMicros, micros);
    }

    void readAfter(BytesView digits)
    {
        if (accept(':')) {
            const BytesView minutes = takeDigits();
            return readClock(digits, minutes, accept(':') ? takeDigits() : BytesView());
        }
        if (parts_.year && parts_.day && (digits.size() == 4 || digits.size() == 6))
            return readClock(digits.substr(0, 2), digits.substr(2, 2), digits.substr(4));
        for (const char separator : {'-', '/', '.'})
            if (accept(separator)) return readDate(digits, separator);
        if (digits.size() == 8)
            return setDate(digits.substr(0, 4), numberOf(digits.substr(4, 2), 12),
                           digits.substr(6));
        digits.size() == 4 ? set(parts_.year, numberOf(digits, 9999))
                           : set(parts_.day, numberOf(digits, 31));
    }

    std::int64_t takeOffsetMs()
    {
        const bool isWest = !accept('+') && accept('-');
        BytesView hours = takeDigits();
        const bool isJoined = hours.size() > 2;
        const BytesView minutes = isJoined      ? hours.substr(hours.size() - 2)
                                  : accept(':') ? takeDigits()
                                                : "0";
        if (isJoined) hours.remove_suffix(2);
        const std::int64_t seconds = numberOf(hours, 15) * 3600 + numberOf(minutes, 59) * 60
                                     + (accept(':') ? numberOf(takeDigits(), 59) : 0);
        need(!parts_.zone);
        return (isWest ? -seconds : seconds) * 1000;
    }

    void readHalfOfDay(bool isAfternoon)
    {
        constexpr std::int64_t kHalfDay = 12 * kMicrosPerHour;
        const std::int64_t micros = parts_.clockMicros.value_or(INT64_MAX);
        need(micros < kHalfDay + kMicrosPerHour);
        parts_.clockMicros = micros % kHalfDay + (isAfternoon ? kHalfDay : 0);
    }

    void readZoneName(BytesView area)
    {
        const BytesView place = takeWhile([](unsigned char c) { return std::isspace(c) == 0; });
        const Result<TimeZone> zone = TimeZone::named(Bytes(area).append(place));
        need(zone.ok() && !parts_.zone && !parts_.offsetMs);
        if (zone.ok()) parts_.zone = *zone;
    }

    void readWord()
    {
        const BytesView written = takeLetters();
        if (!written.empty() && rest_.starts_with('/')) return readZoneName(written);
        const std::string word = lowerCase(written);
        const auto* const abbreviation =
            std::ranges::find(kZoneAbbreviations, word, &std::pair<BytesView, int>::first);
        if (abbreviation != kZoneAbbreviations.end()) {
            // POSIX counts the offset of UTC+2 westwards.
            const bool isPosix = rest_.starts_with('+') || rest_.starts_with('-');
            need(!isPosix || rest_.find_first_of(": ") <= 3 || rest_.size() <= 3);
            set(parts_.offsetMs,
                isPosix ? -takeOffsetMs() : std::int64_t{abbreviation->second} * 60'000);
        } else if (const std::int64_t month = numberOfName(kWrittenMonths, word); month != 0) {
            set(parts_.month, month);
        } else if (word == "am" || word == "pm") {
            readHalfOfDay(word == "pm");
        } else if (word == "epoch") {
            setDate("1970", 1, "1");
            set(parts_.offsetMs, 0);
        } else {
            need(word == "t" || numberOfName(kWrittenWeekdays, word) != 0);
        }
    }

    BytesView rest_;
    TimeParts parts_;
    bool isValid_ = true;
};

// PostgreSQL lacks these forms, such as week dates and counts since 1970.
std::optional<TimeParts> partsOfSourceForm(BytesView text)
{
    const std::optional<WrittenTime> time = readTime(text);
    if (!time || !isEventTime(time->ms)) return std::nullopt;
    const std::int64_t offsetMs = writtenOffsetMs(text);
    const std::int64_t ms = time->ms + offsetMs;
    const CivilDate date = civilDateOf(ms);
    return TimeParts{date.year, date.month, date.day,
                     (ms - floorTo(ms, kDayMs)) * 1000 + time->micros,
                     time->local ? std::nullopt : std::optional(offsetMs)};
}

}  // namespace

std::int64_t laterInstantOf(const TimeZone& zone, std::int64_t localMs)
{
    const std::int64_t ms = zone.instantOf(localMs);
    return ms + zone.repeatsAfter(ms);
}

std::optional<std::int64_t> timeOfInput(BytesView text, DataType type, const TimeZone& zone)
{
    std::optional<TimeParts> parts = TimePartsReader(text).read();
    if (type.kind == TypeKind::kTime) {
        const bool isValid =
            parts && (parts->midnightMs() || (!parts->year && !parts->month && !parts->day));
        return isValid ? parts->clockMicros : std::nullopt;
    }
    if (!parts || !parts->midnightMs()) parts = partsOfSourceForm(text);
    const std::optional<std::int64_t> midnightMs = parts ? parts->midnightMs() : std::nullopt;
    if (!parts || !midnightMs || type.kind == TypeKind::kDate) return midnightMs;
    const std::int64_t micros = parts->clockMicros.value_or(0);
    std::int64_t ms = *midnightMs + micros / 1000;
    if (type.form != TypeForm::kLocal)
        ms = parts->offsetMs ? ms - *parts->offsetMs
                             : laterInstantOf(parts->zone.value_or(zone), ms);
    if (!isEventTime(ms)) return std::nullopt;
    return type.scale == 0 ? ms : ms * 1000 + micros % 1000;
}

}  // namespace foreshard::sql
