#include "engine/query/pipeline/steps/debezium_values.h"

#include "engine/connectors/encoding/json_document.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/readable.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/steps/border_values.h"

#include <algorithm>
#include <cmath>

namespace foreshard::sql {
namespace {

bool holdsNumbers(TypeKind kind) { return DataType{kind}.isNumber(); }

// "P1Y2M3DT4H5M6.78S". A month has 365.25 / 12 days, as in Debezium's MicroDuration. Plans since
// version 9 keep the months instead.
std::optional<std::int64_t> isoIntervalMicros(BytesView text)
{
    constexpr BytesView kUnitLetters = "YMWDHMS";
    constexpr std::array kUnitSeconds = {31'557'600.0, 2'629'800.0, 604'800.0, 86'400.0,
                                         3600.0,       60.0,        1.0};
    if (!text.starts_with('P') || text.size() == 1) return std::nullopt;
    text.remove_prefix(1);
    double seconds = 0;
    for (std::size_t unit = 0; !text.empty(); ++unit) {
        if (text.starts_with('T')) {
            text.remove_prefix(1);
            unit = kUnitLetters.find('H');
        }
        const std::size_t end = text.find_first_of(kUnitLetters);
        if (end == BytesView::npos) return std::nullopt;
        unit = kUnitLetters.find(text[end], unit);
        const auto count = parseNumber(text.substr(0, end));
        if (!count || unit == BytesView::npos) return std::nullopt;
        seconds += *count * kUnitSeconds[unit];
        text.remove_prefix(end + 1);
    }
    if (!(std::abs(seconds) < 1e12)) return std::nullopt;
    return std::llround(seconds * 1e6);
}

// As milliseconds, such a count is after the year 2286. As microseconds, it is from 1968 to 1978.
bool hasAmbiguousUnit(std::int64_t count) { return count / 10'000'000'000'000 != 0; }

}  // namespace

DebeziumValues::DebeziumValues(const Fields& columns, bool choosesUnits, ByteArena& arena,
                               TableTexts& out)
    : columns_(columns),
      choosesUnits_(choosesUnits),
      arena_(arena),
      out_(out),
      counts_(columns.size())
{
}

bool DebeziumValues::append(std::size_t column, const MessageKey::Part& value)
{
    const bool isFinite = !holdsNumbers(columns_[column].type.kind) || value.type.scale
                          || !isNonFiniteNumber(value.text);
    const BytesView text = !isFinite            ? kNullText
                           : value.text.empty() ? value.text
                                                : decode(column, value);
    out_.columns[column].push_back(text);
    return isFinite;
}

BytesView DebeziumValues::decodeAs(const ConnectType& type, BytesView text)
{
    const std::optional<Bytes> plain = type.decode(text, false);
    return plain ? arena_.store(*plain) : text;
}

BytesView DebeziumValues::decode(std::size_t column, const MessageKey::Part& value)
{
    const TypeKind kind = columns_[column].type.kind;
    const BytesView text = value.text;
    if (value.isNumber && (holdsNumbers(kind) || value.type.scale)) return text;
    const DataType type = columns_[column].type;
    const bool keepsMonths = type.form == TypeForm::kForeign && hasMonths(type);
    if (keepsMonths && !wholeInteger(text)) return text;
    if (keepsMonths || (kind == TypeKind::kInterval && type.scale > 0)) {
        const std::int64_t perMicro = std::max<std::int64_t>(1, value.type.durationPerMs / 1000);
        const auto count = wholeInteger(text);
        if (const auto micros = count ? *count / perMicro : isoIntervalMicros(text))
            return arena_.store(std::to_string(*micros) + " us");
    }
    // Texts keep a duration as the count that Debezium has sent.
    const bool asNumber =
        holdsNumbers(kind) || (kind == TypeKind::kText && value.type.durationPerMs != 0);
    if (const auto plain = value.type.decode(text, asNumber)) return arena_.store(*plain);
    if (holdsNumbers(kind)) return decodeNumber(column, text);
    if (kind == TypeKind::kInterval) {
        if (const auto micros = isoIntervalMicros(text))
            return arena_.store(std::to_string(*micros / 1000) + " ms");
        return decodeAs({.durationPerMs = 1000}, text);
    }
    if (kind == TypeKind::kTime && wholeInteger(text))
        counts_[column].push_back({out_.columns[column].size(), *wholeInteger(text)});
    if (kind != TypeKind::kDate && kind != TypeKind::kTimestamp) return text;
    if (const auto end = infiniteTime(text, kind == TypeKind::kDate)) return *end;
    constexpr BytesView kIsoDate = "2024-01-05Z";
    if (text.size() == kIsoDate.size() && text.ends_with('Z'))
        return text.substr(0, text.size() - 1);
    if (kind == TypeKind::kDate) return decodeAs({LogicalTime{LogicalTime::Kind::kDate}}, text);
    if (const auto count = wholeInteger(text); count && choosesUnits_)
        counts_[column].push_back({out_.columns[column].size(), *count});
    return text;
}

BytesView DebeziumValues::decodeNumber(std::size_t column, BytesView text)
{
    if (text.starts_with('{')) return decodeAs({.hasVariableScale = true}, text);
    if (columns_[column].type.kind == TypeKind::kBigint || parseNumber(text) || !fromBase64(text))
        return text;
    out_.rejectValue(out_.records.size() - 1, RejectReason::kColumnType,
                     "column " + columns_[column].name + ": '" + readable(text)
                         + "' is a binary decimal without its scale: set "
                           "decimal.handling.mode=string or schemas.enable=true in the connector");
    return kNullText;
}

Bytes DebeziumValues::finish(const std::vector<std::uint8_t>& timeDigits)
{
    Bytes units;
    for (std::size_t column = 0; column < counts_.size(); ++column) {
        const std::uint8_t digits = column < timeDigits.size() ? timeDigits[column] : 0;
        if (digits == kKeepsAllPlaces) rejectRoundedNumbers(column);
        units += convertTimes(column, digits);
    }
    return units;
}

void DebeziumValues::rejectRoundedNumbers(std::size_t column)
{
    const auto& [name, type] = columns_[column];
    for (std::size_t row = 0; row < out_.columns[column].size(); ++row)
        if (const BytesView text = out_.columns[column][row]; losesDigits(text, type))
            out_.rejectValue(row, RejectReason::kColumnType,
                             "column " + name + ": '" + readable(text) + "' has more places than "
                                 + declaredTypeText(type) + ": declare a larger scale, or NUMERIC");
}

char DebeziumValues::convertTimes(std::size_t column, std::uint8_t digits)
{
    constexpr std::int64_t kNanosPerMs = 1'000'000;
    constexpr std::int64_t kMillisFrom = 100'000'000'000;  // as microseconds: 2 January 1970
    LogicalTime time{LogicalTime::Kind::kLocal, digits > 6 ? kNanosPerMs : digits > 3 ? 1000 : 1};
    if (columns_[column].type.kind == TypeKind::kTime) {
        time = {LogicalTime::Kind::kTimeOfDay, digits == 0 ? 1000 : time.perMs};
        for (const TimeCount& one : counts_[column])
            out_.columns[column][one.row] = decodeAs({time}, out_.columns[column][one.row]);
        return '-';
    }
    bool isKnown = digits != 0;
    for (const TimeCount& one : counts_[column]) {
        // A count that is too large for the declared unit proves that the column has a finer one.
        while (digits <= 3 && time.perMs < kNanosPerMs && !isEventTime(one.count / time.perMs))
            time.perMs *= 1000;
        isKnown =
            isKnown || time.perMs > 1 || (one.count >= kMillisFrom && !hasAmbiguousUnit(one.count));
    }
    for (const TimeCount& one : counts_[column]) {
        BytesView& text = out_.columns[column][one.row];
        if (!isKnown && hasAmbiguousUnit(one.count))
            out_.rejectValue(one.row, RejectReason::kColumnType,
                             "column " + columns_[column].name + ": the unit of " + Bytes(text)
                                 + " is unknown: declare TIMESTAMP(3) for milliseconds or "
                                   "TIMESTAMP(6) for microseconds");
        text = decodeAs({time}, text);
    }
    const auto dependsOnUnit = [isKnown](const TimeCount& one) {
        return one.count != 0 && (isKnown || !hasAmbiguousUnit(one.count));
    };
    if (digits > 3 || std::ranges::none_of(counts_[column], dependsOnUnit)) return '-';
    return time.perMs == 1 ? 'm' : time.perMs == kNanosPerMs ? 'n' : 'u';
}

}  // namespace foreshard::sql
