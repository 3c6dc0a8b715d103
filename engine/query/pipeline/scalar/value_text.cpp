#include "engine/query/pipeline/scalar/value_text.h"

#include "engine/common/model/plain_text.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/short_numbers.h"
#include "engine/query/pipeline/scalar/exact_number.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/text/unicode_text.h"
#include "engine/query/pipeline/scalar/time_fields.h"

#include <algorithm>
#include <charconv>

namespace foreshard::sql {
namespace {

using MaybeCell = std::optional<std::int64_t>;

// Removes the sign; true for a minus.
bool takeSign(BytesView& text)
{
    const bool minus = text.starts_with('-');
    if (minus || text.starts_with('+')) text.remove_prefix(1);
    return minus;
}

MaybeCell takeExponent(BytesView& text)
{
    const std::size_t e = std::min(text.find('e'), text.find('E'));
    if (e == BytesView::npos) return 0;
    BytesView digits = text.substr(e + 1);
    text = text.substr(0, e);
    const bool minus = takeSign(digits);
    std::uint16_t exponent = 0;
    const auto [end, error] = std::from_chars(digits.begin(), digits.end(), exponent);
    if (error != std::errc{} || end != digits.end()) return std::nullopt;
    return minus ? -exponent : exponent;
}

// A DECIMAL rounds surplus digits; for a BIGINT they must be zeros.
MaybeCell parseExact(BytesView text, DataType type)
{
    const bool minus = takeSign(text);
    const MaybeCell exponent = takeExponent(text);
    if (!exponent || text.empty() || text == ".") return std::nullopt;
    const std::size_t point = std::min(text.find('.'), text.size());
    std::int64_t wanted = static_cast<std::int64_t>(point) + *exponent + type.scale;
    exact::Wide digits = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (i == point) continue;
        const int digit = text[i] - '0';
        if (digit < 0 || digit > 9 || digits > INT64_MAX) return std::nullopt;
        if (wanted <= 0 && digit != 0 && type.kind == TypeKind::kBigint) return std::nullopt;
        if (wanted > 0) digits = digits * 10 + digit;
        if (wanted-- == 0 && digit >= 5) ++digits;
    }
    for (; wanted > 0 && digits != 0 && digits <= INT64_MAX; --wanted)
        digits *= 10;
    if (digits > INT64_MAX) return std::nullopt;
    return static_cast<std::int64_t>(minus ? -digits : digits);
}

MaybeCell parseDigits(BytesView text, DataType type)
{
    Decimal decimal;
    std::int64_t cell = 0;
    if (readShortDecimal(text, false, decimal) && decimal.scale <= type.scale
        && !__builtin_mul_overflow(decimal.digits, exact::tenTo(type.scale - decimal.scale), &cell))
        return cell;
    return parseExact(trimmed(text), type);
}

MaybeCell parseTruth(BytesView text)
{
    static constexpr BytesView kTruthWords[] = {"false", "true", "f", "t", "0",   "1",
                                                "no",    "yes",  "n", "y", "off", "on"};
    for (std::size_t i = 0; i < std::size(kTruthWords); ++i)
        if (unicode::equalIgnoringAsciiCase(text, kTruthWords[i])) return i % 2;
    return std::nullopt;
}

MaybeCell parseMoment(BytesView text, DataType type)
{
    WrittenTime time;
    if (!readShortEpoch(text, time.ms)) {
        const std::optional<WrittenTime> written = readTime(text);
        if (!written || !isEventTime(written->ms)) return std::nullopt;
        time = *written;
    }
    return type.scale == 0 ? time.ms : time.ms * 1000 + time.micros;
}

MaybeCell parseTimeOfDay(BytesView text)
{
    text = trimmed(text);
    if (text.ends_with('Z')) text.remove_suffix(1);
    if (text.find(':') > 2 || text.find_first_not_of("0123456789:.") != BytesView::npos)
        return std::nullopt;
    const char* const day = text.find(':') == 1 ? "1970-01-01 0" : "1970-01-01 ";
    return parseMoment(day + Bytes(text), preciseType(TypeKind::kTimestamp));
}

BytesView takeToken(BytesView& text, std::size_t length)
{
    const BytesView token = text.substr(0, length);
    text = trimmed(text.substr(token.size()));
    return token;
}

// "-02:30" or "02:30:00.5", in milliseconds.
std::optional<double> parseClockSpan(BytesView text)
{
    const bool minus = takeSign(text);
    double ms = 0;
    for (const double unit : {3'600'000.0, 60'000.0, 1000.0}) {
        const auto count = parseNumber(takeToken(text, text.find(':')));
        if (!count || *count < 0) break;
        ms += *count * unit;
        if (text.empty()) return minus ? -ms : ms;
        text.remove_prefix(1);
    }
    return std::nullopt;
}

void appendClock(Bytes& out, std::int64_t ms, std::int64_t micros)
{
    appendPadded(out, ms / 3'600'000, 2);
    appendPadded(out += ':', ms / 60'000 % 60, 2);
    appendPadded(out += ':', ms / 1000 % 60, 2);
    if (ms % 1000 != 0 || micros != 0) appendPadded(out += '.', ms % 1000, 3);
    if (micros != 0) appendPadded(out, micros, 3);
}

void appendDate(Bytes& out, std::int64_t ms)
{
    const CivilDate date = civilDateOf(ms);
    appendPadded(out, date.year, 4);
    appendPadded(out += '-', date.month, 2);
    appendPadded(out += '-', date.day, 2);
}

void appendInterval(Bytes& out, std::int64_t cell, DataType type)
{
    const std::int64_t day = type.scale == 0 ? kDayMs : kDayMs * 1000;
    if (const std::int64_t days = cell / day; days != 0) {
        appendPadded(out, days, 1);
        out += days == 1 ? " day" : " days";
        if (cell % day == 0) return;
        out += ' ';
    }
    const std::int64_t rest = std::abs(cell % day);
    appendClock(out += cell < 0 ? "-" : "", millisOfCell(rest, type), microsOfCell(rest, type));
}

bool namesMicroseconds(BytesView word)
{
    return std::ranges::any_of(
        std::array{"us", "usec", "usecs", "microsecond", "microseconds"},
        [word](BytesView known) { return unicode::equalIgnoringAsciiCase(word, known); });
}

std::string rowTypeText(const Fields& members)
{
    std::string text;
    for (const Field& member : members) {
        text += text.empty() ? "ROW<\"" : ", \"";
        for (const char c : member.name)
            text.append(c == '"' ? 2 : 1, c);
        text.append("\" ").append(typeText(member.type));
    }
    return text + '>';
}

}  // namespace

std::optional<CalendarSpan> parseCalendarSpan(BytesView text)
{
    double months = 0;
    double ms = 0;
    double days = 0;
    long double micros = 0;
    text = trimmed(text);
    do {
        const BytesView number = takeToken(text, text.find_first_not_of("+-0123456789.:"));
        const bool isClock = number.find(':') != BytesView::npos;
        const auto count = isClock ? parseClockSpan(number) : parseNumber(number);
        const BytesView word =
            isClock ? "ms" : takeToken(text, text.find_first_of(" +-0123456789"));
        const bool isMicros = namesMicroseconds(word);
        const auto unit = timeUnitNamed(isMicros        ? "ms"
                                        : !word.empty() ? word
                                        : text.empty()  ? "second"
                                                        : "day");
        if (!count || !unit) return std::nullopt;
        months += *count * static_cast<double>(unit->months);
        ms += *count * static_cast<double>(unit->ms) / (isMicros ? 1000 : 1);
        micros += static_cast<long double>(*count) * unit->ms * (isMicros ? 1 : 1000);
        const std::int64_t wholeDays = unit->ms / kDayMs;
        days += std::trunc(*count * static_cast<double>(wholeDays));
    } while (!text.empty());
    if (!(std::abs(ms) < 1e15 && std::abs(months) < 1e6 && std::abs(days) < 5e7)
        || months != std::round(months))
        return std::nullopt;
    return CalendarSpan{std::llround(months), std::llround(ms), std::llround(micros),
                        std::llround(days)};
}

std::optional<std::int64_t> parseCell(BytesView text, DataType type)
{
    switch (type.kind) {
        case TypeKind::kBoolean:
            return parseTruth(trimmed(text));
        case TypeKind::kBigint:
        case TypeKind::kDecimal:
            return parseDigits(text, type);
        case TypeKind::kDouble:
            if (const auto number = parseNumber(text)) return cellOfDouble(*number);
            break;
        case TypeKind::kTimestamp:
            return parseMoment(text, type);
        case TypeKind::kDate:
            if (const MaybeCell ms = parseMoment(text, type)) return floorTo(*ms, kDayMs);
            break;
        case TypeKind::kInterval:
            if (const auto span = parseCalendarSpan(text); span && span->months == 0)
                return type.scale == 0 ? span->ms : span->micros;
            break;
        case TypeKind::kTime:
            return parseTimeOfDay(text);
        case TypeKind::kNull:
        case TypeKind::kText:
        case TypeKind::kJson:
        case TypeKind::kNumeric:
        case TypeKind::kBytes:
            break;
    }
    return std::nullopt;
}

void appendCellText(Bytes& out, std::int64_t cell, DataType type)
{
    if (cell == kNullCell) return;
    switch (type.kind) {
        case TypeKind::kBoolean:
            out += cell != 0 ? "true" : "false";
            break;
        case TypeKind::kBigint:
        case TypeKind::kDecimal:
            appendPadded(out, cell, type.scale + 1U);
            if (type.scale > 0) out.insert(out.size() - type.scale, 1, '.');
            break;
        case TypeKind::kDouble:
            out += plainDecimal(doubleOfCell(cell));
            break;
        case TypeKind::kTimestamp: {
            const std::int64_t ms = millisOfCell(cell, type);
            appendDate(out, ms);
            return appendClock(out += ' ', ms - floorTo(ms, kDayMs), microsOfCell(cell, type));
        }
        case TypeKind::kDate:
            return appendDate(out, cell);
        case TypeKind::kInterval:
            return appendInterval(out, cell, type);
        case TypeKind::kTime:
            return appendClock(out, millisOfCell(cell, type), microsOfCell(cell, type));
        case TypeKind::kNull:
        case TypeKind::kText:
        case TypeKind::kJson:
        case TypeKind::kNumeric:
        case TypeKind::kBytes:
            break;
    }
}

Bytes isoTimestamp(std::int64_t cell, DataType type)
{
    Bytes text = csvCell(EventTime{millisOfCell(cell, type), microsOfCell(cell, type)});
    if (type.form == TypeForm::kLocal) text.pop_back();
    return text;
}

std::string typeText(DataType type)
{
    if (type.form == TypeForm::kForeign) return foreignTypeText(type);
    if (type.isTypedArray()) return typeText(elementOf(type)) + "[]";
    if (!detailOf(type).members.empty()) return rowTypeText(type.detail->members);
    static constexpr std::array kFormNames = {
        "", "TIMESTAMP WITHOUT TIME ZONE", "UUID", "CHAR", "JSONB", "JSON[]"};
    if (type.form != TypeForm::kPlain) return kFormNames.at(static_cast<std::size_t>(type.form));
    if (!type.isExact() || type.kind == TypeKind::kBigint || type.scale == kAnyScale)
        return nameOf(type.kind);
    const int digits = !type.isText() ? exact::kDigitsMax : std::max<int>(38, type.scale);
    return "DECIMAL(" + std::to_string(digits) + ", " + std::to_string(type.scale) + ")";
}

}  // namespace foreshard::sql
