#include "engine/query/pipeline/scalar/time_format.h"

#include "engine/common/model/job/event_time.h"
#include "engine/query/pipeline/scalar/exact_number.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql {
namespace {

using FormatPart = TimeFormat::Part;
using PartStyle = FormatPart::Style;

struct FormatToken {
    BytesView word;
    TimeField field;
    std::uint8_t width = 0;
    PartStyle style = PartStyle::kNumber;
    BytesView text = {};
};

bool beginsWithWord(BytesView text, BytesView word)
{
    return unicode::equalIgnoringAsciiCase(text.substr(0, word.size()), word);
}

const FormatToken* postgresTokenAt(BytesView pattern)
{
    using enum TimeField;
    using enum FormatPart::Style;
    static constexpr FormatToken kPostgresTokens[] = {{"YYYY", kYear, 4},
                                                      {"YYY", kYear, 3, kLastDigits, "000"},
                                                      {"YY", kShortYear, 2},
                                                      {"Y", kYear, 1, kLastDigits, "0"},
                                                      {"IYYY", kIsoYear, 4},
                                                      {"IYY", kIsoYear, 3, kLastDigits, "000"},
                                                      {"IY", kIsoYear, 2, kLastDigits, "00"},
                                                      {"IW", kWeek, 2},
                                                      {"IDDD", kIsoDayOfYear, 3},
                                                      {"ID", kIsoDayOfWeek, 1},
                                                      {"I", kIsoYear, 1, kLastDigits, "0"},
                                                      {"WW", kWeekOfYear, 2},
                                                      {"W", kWeekOfMonth, 1},
                                                      {"J", kJulianDay},
                                                      {"RM", kMonth, 4, kRoman},
                                                      {"Q", kQuarter, 1},
                                                      {"CC", kCentury, 2},
                                                      {"MONTH", kMonth, 9, kName},
                                                      {"MON", kMonth, 0, kShortName},
                                                      {"MM", kMonth, 2},
                                                      {"DAY", kDayOfWeek, 9, kName},
                                                      {"DY", kDayOfWeek, 0, kShortName},
                                                      {"DDD", kDayOfYear, 3},
                                                      {"DD", kDay, 2},
                                                      {"D", kDayOfWeekFromOne, 1},
                                                      {"HH24", kHour, 2},
                                                      {"HH12", kHour12, 2},
                                                      {"HH", kHour12, 2},
                                                      {"MI", kMinute, 2},
                                                      {"SSSSS", kSecondOfDay},
                                                      {"SSSS", kSecondOfDay},
                                                      {"SS", kSecond, 2},
                                                      {"MS", kFraction, 3},
                                                      {"US", kFraction, 6},
                                                      {"FF1", kFraction, 1},
                                                      {"FF2", kFraction, 2},
                                                      {"FF3", kFraction, 3},
                                                      {"FF4", kFraction, 4},
                                                      {"FF5", kFraction, 5},
                                                      {"FF6", kFraction, 6},
                                                      {"AM", kHalfDay, 0, kName},
                                                      {"PM", kHalfDay, 0, kName},
                                                      {"TZH:TZM", kYear, 0, kOffset, "+00:00"},
                                                      {"TZHTZM", kYear, 0, kOffset, "+0000"},
                                                      {"TZH", kYear, 0, kOffset, "+00"},
                                                      {"OF", kYear, 0, kOffset, "+00"},
                                                      {"TZ", kYear, 0, kOffset, "UTC"}};
    if (beginsWithWord(pattern, "SSS") && !beginsWithWord(pattern, "SSSS")) return nullptr;
    for (const FormatToken& token : kPostgresTokens)
        if (beginsWithWord(pattern, token.word)) return &token;
    return nullptr;
}

std::optional<FormatPart> javaPart(char letter, std::size_t count)
{
    using enum TimeField;
    using enum FormatPart::Style;
    static constexpr std::pair<char, TimeField> kJavaNumbers[] = {
        {'y', kYear},   {'Q', kQuarter},   {'M', kMonth},   {'w', kWeek},
        {'d', kDay},    {'D', kDayOfYear}, {'H', kHour},    {'h', kHour12},
        {'m', kMinute}, {'s', kSecond},    {'S', kFraction}};
    if (count > 9) return std::nullopt;
    if (letter == 'y' && count == 2) return FormatPart{kNumber, kShortYear, 2};
    if (letter == 'E' || (letter == 'M' && count > 2))
        return FormatPart{count > 3 ? kName : kShortName, letter == 'E' ? kDayOfWeek : kMonth};
    if (letter == 'a') return FormatPart{kName, kHalfDay, 0, {}, unicode::LetterCase::kUpper};
    if (letter == 'X' || letter == 'Z')
        return FormatPart{kOffset, kYear, 0, letter == 'X' ? "Z" : "+0000"};
    for (const auto& [known, field] : kJavaNumbers)
        if (known == letter) return FormatPart{kNumber, field, count};
    return std::nullopt;
}

bool isAsciiLetter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

// Removes a quoted text, and returns it without its quotes.
BytesView takeQuoted(BytesView& pattern)
{
    const BytesView text = pattern.substr(1, pattern.find(pattern[0], 1) - 1);
    pattern.remove_prefix(std::min(pattern.size(), text.size() + 2));
    return text;
}

Error unknownFormatPart(BytesView rest, const char* example)
{
    return {Errc::kInvalid, "the format is not supported at '"
                                + std::string(unicode::prefix(rest, 8)) + "': write it like "
                                + example};
}

std::string offsetText(std::int64_t offsetMs, BytesView zero)
{
    const std::int64_t minutes = std::abs(offsetMs) / 60'000;
    const auto twoDigits = [](std::int64_t n) { return std::to_string(100 + n).substr(1); };
    std::string text = (offsetMs < 0 ? '-' : '+') + twoDigits(minutes / 60);
    if (minutes % 60 != 0 || zero.size() > 3)
        text += (zero == "+0000" ? "" : ":") + twoDigits(minutes % 60);
    return text;
}

// By the field's value.
std::span<const BytesView> valueNames(TimeField field)
{
    static constexpr BytesView kMonthNames[] = {
        "?",    "January", "February",  "March",   "April",    "May",     "June",
        "July", "August",  "September", "October", "November", "December"};
    static constexpr BytesView kDayNames[] = {"Sunday",   "Monday", "Tuesday", "Wednesday",
                                              "Thursday", "Friday", "Saturday"};
    static constexpr BytesView kHalfDayNames[] = {"AM", "PM"};
    if (field == TimeField::kMonth) return kMonthNames;
    if (field == TimeField::kDayOfWeek) return kDayNames;
    return kHalfDayNames;
}

BytesView valueName(const FormatPart& part, std::size_t value)
{
    return valueNames(part.field)[value].substr(
        0, part.style == PartStyle::kShortName ? 3 : BytesView::npos);
}

// Nothing: an interval has no such field. The fraction is in microseconds.
std::optional<std::int64_t> intervalField(TimeFormat::Interval interval, TimeField field)
{
    using enum TimeField;
    const std::int64_t seconds = interval.micros / 1'000'000;
    const std::int64_t hours = seconds / 3600;
    for (const auto& [known, value] : {std::pair{kYear, interval.months / 12},
                                       {kMonth, interval.months % 12},
                                       {kDay, interval.days},
                                       {kHour, hours},
                                       {kHour12, hours % 12 == 0 ? 12 : hours % 12},
                                       {kMinute, seconds / 60 % 60},
                                       {kSecond, seconds % 60},
                                       {kSecondOfDay, seconds},
                                       {kFraction, interval.micros % 1'000'000}})
        if (known == field) return value;
    return std::nullopt;
}

// Reads the parts of a written time from left to right.
class TimeReader {
public:
    TimeReader(BytesView text, bool isLenient) : rest_(text), isLenient_(isLenient) {}

    // `adjoins`: another number follows at once, so the width decides where this one ends.
    bool read(const FormatPart& part, bool adjoins)
    {
        skipSpaces();
        // PostgreSQL would supply the year 1 BC, so the text must reach its year.
        if (isLenient_ && rest_.empty() && hasYear()) return true;
        switch (part.style) {
            case PartStyle::kLiteral:
                return std::ranges::all_of(part.text, [this](char c) { return readCharacter(c); });
            case PartStyle::kNumber:
                return readNumber(part.field, adjoins && part.width > 0 ? part.width : 9);
            case PartStyle::kName:
            case PartStyle::kShortName:
                return readName(part);
            case PartStyle::kOrdinalSuffix:
                return accept("st") || accept("nd") || accept("rd") || accept("th");
            case PartStyle::kLastDigits:
            case PartStyle::kRoman:
                return false;
            case PartStyle::kOffset:
                break;
        }
        return readOffset();
    }

    std::optional<std::int64_t> finish()
    {
        using enum TimeField;
        skipSpaces();
        const std::optional<std::int64_t> midnight = at(kIsoYear) ? isoMidnight() : civilMidnight();
        const std::int64_t hour12 = at(kHour12).value_or(0);
        const std::int64_t hour = at(kHour).value_or(hour12 % 12 + 12 * at(kHalfDay).value_or(0));
        const std::int64_t minute = at(kMinute).value_or(0);
        const std::int64_t second = at(kSecond).value_or(0);
        if ((!rest_.empty() && !isLenient_) || !midnight || hour12 > 12 || hour > 23 || minute > 59
            || second > 59)
            return std::nullopt;
        return *midnight * 1000 + ((hour * 60 + minute - offsetMinutes_) * 60 + second) * 1'000'000
               + at(kFraction).value_or(0);
    }

private:
    std::optional<std::int64_t>& at(TimeField field)
    {
        return values_[static_cast<std::size_t>(field)];
    }

    bool hasYear()
    {
        return at(TimeField::kYear) || at(TimeField::kShortYear) || at(TimeField::kIsoYear);
    }

    std::optional<std::int64_t> civilMidnight()
    {
        using enum TimeField;
        const std::int64_t shortYear = at(kShortYear).value_or(70);
        const std::int64_t year = at(kYear).value_or(shortYear + (shortYear < 70 ? 2000 : 1900));
        const auto first = midnightOf({year, at(kMonth).value_or(1), at(kDay).value_or(1)});
        if (!first || shortYear > 99) return std::nullopt;
        const std::int64_t day = *first + (at(kDayOfYear).value_or(1) - 1) * kDayMs;
        return isEventTime(day) && civilDateOf(day).year == year ? std::optional(day)
                                                                 : std::nullopt;
    }

    // The first week of an ISO year is that of 4 January.
    std::optional<std::int64_t> isoMidnight()
    {
        using enum TimeField;
        const auto fourth = midnightOf({at(kIsoYear).value_or(0), 1, 4});
        const std::int64_t week = at(kWeek).value_or(0);
        const std::int64_t weekday = at(kIsoDayOfWeek).value_or(1);
        if (!fourth || week < 1 || week > 53 || weekday < 1 || weekday > 7) return std::nullopt;
        return *fourth + ((week - 1) * 7 + weekday - timeFieldOf(*fourth, kIsoDayOfWeek)) * kDayMs;
    }

    void skipSpaces() { rest_.remove_prefix(std::min(rest_.find_first_not_of(' '), rest_.size())); }

    bool accept(BytesView word)
    {
        if (!beginsWithWord(rest_, word)) return false;
        rest_.remove_prefix(word.size());
        return true;
    }

    bool readCharacter(char c)
    {
        skipSpaces();
        if (c == ' ' || accept({&c, 1})) return true;
        const auto isSeparator = [](char one) {
            return one > ' ' && one < 0x7F && !isAsciiLetter(one) && (one < '0' || one > '9');
        };
        if (!isLenient_ || !isSeparator(c)) return false;
        if (!rest_.empty() && isSeparator(rest_[0])) rest_.remove_prefix(1);
        return true;
    }

    // Returns the number of digits.
    std::int64_t readDigits(std::size_t most, std::int64_t& value)
    {
        std::size_t count = 0;
        for (; count < std::min(most, rest_.size()) && rest_[count] >= '0' && rest_[count] <= '9';
             ++count)
            value = value * 10 + (rest_[count] - '0');
        rest_.remove_prefix(count);
        return static_cast<std::int64_t>(count);
    }

    bool readNumber(TimeField field, std::size_t most)
    {
        std::int64_t value = 0;
        const std::int64_t digits = readDigits(most, value);
        at(field) =
            field == TimeField::kFraction ? value * 1'000'000 / exact::tenTo(digits) : value;
        return digits > 0;
    }

    bool readName(const FormatPart& part)
    {
        for (std::size_t value = 0; value < valueNames(part.field).size(); ++value) {
            if (!accept(valueName(part, value))) continue;
            at(part.field) = static_cast<std::int64_t>(value);
            return true;
        }
        return false;
    }

    bool readOffset()
    {
        if (accept("Z") || accept("UTC") || accept("GMT")) return true;
        const bool west = accept("-");
        std::int64_t hours = 0;
        std::int64_t minutes = 0;
        if ((!west && !accept("+")) || readDigits(2, hours) == 0) return false;
        accept(":");
        readDigits(2, minutes);
        offsetMinutes_ = (hours * 60 + minutes) * (west ? -1 : 1);
        return hours < 24 && minutes < 60;
    }

    BytesView rest_;
    bool isLenient_;
    std::array<std::optional<std::int64_t>, kTimeFields> values_;
    std::int64_t offsetMinutes_ = 0;
};

}  // namespace

void TimeFormat::addLiteral(BytesView text) { parts_.push_back({.text = std::string(text)}); }

Result<TimeFormat> TimeFormat::ofPostgres(BytesView pattern)
{
    using enum unicode::LetterCase;
    TimeFormat format;
    while (!pattern.empty()) {
        const bool unpadded = (beginsWithWord(pattern, "FM") && pattern.size() > 2)
                              || beginsWithWord(pattern, "TMMON")
                              || beginsWithWord(pattern, "TMDAY")
                              || beginsWithWord(pattern, "TMDY");
        if (unpadded) pattern.remove_prefix(2);
        if (beginsWithWord(pattern, "Y,YYY")) {
            format.parts_.push_back({PartStyle::kNumber, TimeField::kThousandsOfYear});
            pattern.remove_prefix(1);
        } else if (const FormatToken* token = postgresTokenAt(pattern)) {
            const auto letters = pattern[0] >= 'a'                        ? kLower
                                 : pattern[token->word.size() - 1] >= 'a' ? kTitle
                                                                          : kUpper;
            const std::size_t width =
                unpadded && token->field != TimeField::kFraction ? 0 : token->width;
            format.parts_.push_back(
                {token->style, token->field, width, std::string(token->text), letters});
            pattern.remove_prefix(token->word.size());
            // In DDTHH24, the T of ISO 8601 is meant.
            if (token->style != PartStyle::kNumber || !beginsWithWord(pattern, "TH")
                || beginsWithWord(pattern, "THH"))
                continue;
            format.parts_.push_back({.style = PartStyle::kOrdinalSuffix,
                                     .letters = pattern[0] == 'T' ? kUpper : kLower});
            pattern.remove_prefix(2);
        } else if (isAsciiLetter(pattern[0]) && pattern[0] != 'T' && pattern[0] != 'Z') {
            return unknownFormatPart(pattern,
                                     "YYYY-MM-DD HH24:MI:SS, with other letters in double quotes");
        } else {
            format.addLiteral(pattern[0] == '"' ? takeQuoted(pattern)
                                                : unicode::takeFirst(pattern));
        }
    }
    return format;
}

Result<TimeFormat> TimeFormat::ofJava(BytesView pattern)
{
    TimeFormat format;
    // Without a week, YYYY is a common mistake for yyyy, which shows only around New Year.
    const bool hasWeek = pattern.find('w') != BytesView::npos;
    while (!pattern.empty()) {
        if (pattern[0] == '\'') {
            const BytesView text = takeQuoted(pattern);
            format.addLiteral(text.empty() ? "'" : text);
            continue;
        }
        if (!isAsciiLetter(pattern[0]) && pattern[0] != '%') {
            format.addLiteral(unicode::takeFirst(pattern));
            continue;
        }
        const std::size_t count = std::min(pattern.find_first_not_of(pattern[0]), pattern.size());
        const auto part = hasWeek && pattern[0] == 'Y' && count == 4
                              ? FormatPart{PartStyle::kNumber, TimeField::kIsoYear, count}
                              : javaPart(pattern[0], count);
        if (!part)
            return unknownFormatPart(pattern,
                                     "yyyy-MM-dd HH:mm:ss, with other letters in single quotes");
        format.parts_.push_back(*part);
        pattern.remove_prefix(count);
    }
    return format;
}

Result<TimeFormat> TimeFormat::ofEither(BytesView pattern)
{
    const bool isLenient = pattern.starts_with(kLenientPrefix);
    if (isLenient) pattern.remove_prefix(kLenientPrefix.size());
    const auto has = [pattern](BytesView word) { return pattern.find(word) != BytesView::npos; };
    const bool mixesCase = (has("yy") && has("M")) || has("H:mm");
    if (mixesCase && !has("24") && !has("MI") && !has("Mon") && !has("DD")) return ofJava(pattern);
    FS_TRY(TimeFormat format, ofPostgres(pattern));
    format.isLenient_ = isLenient;
    return format;
}

std::int64_t TimeFormat::resolution() const
{
    std::int64_t finest = kDayMs;
    for (const Part& part : parts_)
        finest = std::min(finest, resolutionOf(part.field));
    return finest;
}

bool TimeFormat::hasOffset() const
{
    return std::ranges::count(parts_, PartStyle::kOffset, &Part::style) > 0;
}

void TimeFormat::append(Bytes& out, std::int64_t ms, std::int64_t micros, std::int64_t offsetMs,
                        std::optional<BytesView> zoneName) const
{
    ms += offsetMs;
    for (std::size_t start = 0; const Part& part : parts_) {
        const std::size_t previous = std::exchange(start, out.size());
        if (part.style == PartStyle::kOffset && part.text == "UTC" && zoneName) {
            unicode::appendInCase(out, *zoneName, part.letters);
            continue;
        }
        if (part.style == PartStyle::kOffset && offsetMs != 0) {
            out += offsetText(offsetMs, part.text);
            continue;
        }
        if (part.style == PartStyle::kLiteral || part.style == PartStyle::kOffset) {
            out += part.text;
            continue;
        }
        const std::int64_t value = timeFieldOf(ms, part.field);
        const std::size_t end = out.size() + part.width;
        if (part.field == TimeField::kFraction) {
            appendPadded(out, value * 1000 + micros, 6);
            out.resize(end, '0');
        } else if (part.style == PartStyle::kNumber) {
            appendPadded(out, value, part.width);
        } else if (part.style == PartStyle::kLastDigits) {
            appendPadded(out, value % exact::tenTo(std::ssize(part.text)), part.width);
        } else if (part.style == PartStyle::kOrdinalSuffix) {
            unicode::appendInCase(out, ordinalSuffix(BytesView(out).substr(previous)),
                                  part.letters);
        } else {
            unicode::appendInCase(out,
                                  part.style == PartStyle::kRoman
                                      ? BytesView(romanNumeral(value))
                                      : valueName(part, static_cast<std::size_t>(value)),
                                  part.letters);
            out.resize(std::max(end, out.size()), ' ');
        }
    }
}

bool TimeFormat::fitsIntervals() const
{
    return std::ranges::all_of(parts_, [](const Part& part) {
        return part.style == PartStyle::kLiteral
               || (part.style == PartStyle::kNumber && intervalField({}, part.field));
    });
}

void TimeFormat::appendInterval(Bytes& out, Interval interval) const
{
    for (const Part& part : parts_) {
        if (part.style == PartStyle::kLiteral) {
            out += part.text;
            continue;
        }
        std::int64_t value = intervalField(interval, part.field).value_or(0);
        if (part.field == TimeField::kFraction)
            value /= exact::tenTo(6 - static_cast<std::int64_t>(part.width));
        // The width of these fields includes a minus sign.
        const bool includesSign =
            part.field == TimeField::kDay || part.field == TimeField::kFraction;
        appendPadded(out, value,
                     part.width - (value < 0 && includesSign && part.width > 0 ? 1 : 0));
    }
}

bool TimeFormat::canParse() const
{
    using enum TimeField;
    const auto has = [this](TimeField field) {
        return std::ranges::any_of(parts_, [field](const Part& part) {
            return part.field == field && part.style != PartStyle::kLiteral
                   && part.style != PartStyle::kOffset && part.style != PartStyle::kOrdinalSuffix;
        });
    };
    const auto isWrittenOnly = [](const Part& part) {
        return part.field == kSecondOfDay || (part.field > kIsoYear && part.field <= kQuarter)
               || part.style == PartStyle::kLastDigits || part.style == PartStyle::kRoman;
    };
    if (std::ranges::any_of(parts_, isWrittenOnly) || has(kIsoYear) != has(kWeek)) return false;
    return !has(kWeek)
           || std::ranges::none_of(std::array{kYear, kShortYear, kMonth, kDay, kDayOfYear,
                                              kDayOfWeek, kDayOfWeekFromOne},
                                   has);
}

std::optional<std::int64_t> TimeFormat::parse(BytesView text) const
{
    TimeReader reader(text, isLenient_);
    for (std::size_t i = 0; i < parts_.size(); ++i) {
        const bool adjoins = i + 1 < parts_.size() && parts_[i + 1].style == PartStyle::kNumber;
        if (!reader.read(parts_[i], adjoins)) return std::nullopt;
    }
    return reader.finish();
}

}  // namespace foreshard::sql
