#include "engine/connectors/parquet/output_values.h"

#include "engine/common/base/hex.h"
#include "engine/common/model/job/event_time.h"
#include "engine/connectors/encoding/json_document.h"
#include "engine/connectors/encoding/logical_values.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/json/json_items.h"
#include "engine/connectors/format/json/json_scan.h"
#include "engine/connectors/format/utf8.h"

#include <algorithm>
#include <bit>

namespace foreshard {
namespace {

__extension__ using DecimalDigits = __int128;

// Rounds half away from zero. Nothing: it is no number, or has too many digits.
std::optional<DecimalDigits> digitsOfCell(const Cell& cell, int scale, bool& isRounded)
{
    const auto* exact = std::get_if<ExactNumber>(&cell);
    if (exact != nullptr && exact->scale == scale) return exact->digits;
    ScalarText room{};
    Bytes text(textOfCell(cell, room));
    const bool isNegative = text.starts_with('-');
    if (isNegative || text.starts_with('+')) text.erase(0, 1);
    std::int64_t exponent = 0;
    if (const std::size_t mark = text.find_first_of("eE"); mark != Bytes::npos) {
        constexpr std::int64_t kExponentMax = 1000;
        exponent =
            wholeInteger(text.substr(mark + (text[mark + 1] == '+' ? 2 : 1))).value_or(INT64_MAX);
        if (exponent > kExponentMax || exponent < -kExponentMax) return std::nullopt;
        text.resize(mark);
    }
    const std::size_t point = std::min(text.find('.'), text.size());
    if (text.erase(point, 1).empty() || text.find_first_not_of("0123456789") != Bytes::npos)
        return std::nullopt;
    if (exponent < 0) text.insert(0, static_cast<std::size_t>(-exponent), '0');
    const std::size_t kept =
        point + static_cast<std::size_t>(scale + std::max<std::int64_t>(exponent, 0));
    isRounded = text.find_first_not_of('0', kept) != Bytes::npos;
    text.resize(kept + 1, '0');
    const bool roundsUp = text.back() >= '5';
    text.pop_back();
    text.erase(0, text.find_first_not_of('0'));
    if (std::ssize(text) > kParquetDecimalDigits) return std::nullopt;
    DecimalDigits digits = 0;
    for (const char digit : text)
        digits = digits * 10 + (digit - '0');
    constexpr DecimalDigits kRootOfLimit = 10'000'000'000'000'000'000U;
    if (roundsUp && ++digits == kRootOfLimit * kRootOfLimit) return std::nullopt;
    return isNegative ? -digits : digits;
}

std::optional<std::int64_t> numberOfCell(const Cell& cell, ParquetKind kind)
{
    if (kind == ParquetKind::kInteger) {
        bool isRounded = false;
        const std::optional<DecimalDigits> digits = digitsOfCell(cell, 0, isRounded);
        if (!digits || isRounded || *digits != static_cast<std::int64_t>(*digits))
            return std::nullopt;
        return static_cast<std::int64_t>(*digits);
    }
    if (const auto* truth = std::get_if<Boolean>(&cell)) return truth->value ? 1 : 0;
    if (kind == ParquetKind::kBoolean) return std::nullopt;
    ScalarText room{};
    if (kind == ParquetKind::kDouble) {
        const auto* number = std::get_if<Number>(&cell);
        const auto value = number != nullptr ? number->value : parseNumber(textOfCell(cell, room));
        return value ? std::optional(std::bit_cast<std::int64_t>(*value)) : std::nullopt;
    }
    if (const auto* time = std::get_if<EventTime>(&cell); time != nullptr && isEventTime(time->ms))
        return time->ms * 1000 + time->micros;
    const BytesView text = textOfCell(cell, room);
    const auto time =
        kind == ParquetKind::kTimeOfDay ? readTime("1970-01-01T" + Bytes(text)) : readTime(text);
    if (!time || std::abs(time->ms) >= INT64_MAX / 1000) return std::nullopt;
    return kind == ParquetKind::kDate ? floorTo(time->ms, kDayMs) / kDayMs
                                      : time->ms * 1000 + time->micros;
}

// A string without quotes and escapes, and any other value as it is.
Bytes unquotedJson(BytesView value)
{
    if (value.size() < 2 || value.front() != '"') return Bytes(value);
    if (value.find('\\') == BytesView::npos) return Bytes(value.substr(1, value.size() - 2));
    JsonScan scan({"v"});
    const Bytes line = "{\"v\":" + Bytes(value) + '}';
    return Bytes(scan.read(line) ? scan.at(0).text : value);
}

// The exact spelling has priority over another letter case.
BytesView memberOfRow(BytesView row, const std::string& name)
{
    BytesView found = "null";
    for (JsonItems members(row); members.next();) {
        const Bytes written = unquotedJson(members.name());
        if (written == name) return members.value();
        if (std::ranges::equal(written, name, {}, JsonRules::folded, JsonRules::folded))
            found = members.value();
    }
    return found;
}

// A source does not check the parts of nested values, so an invalid one must not stop the job.
ValueFit appendPart(ParquetColumn& column, BytesView json, ByteArena& arena)
{
    if (json == "null") return appendCell(column, {}, arena);
    const bool staysJson = column.kind == ParquetKind::kJson || !column.children.empty();
    const Bytes text = staysJson ? Bytes(json) : unquotedJson(json);
    const bool isTruth =
        column.kind == ParquetKind::kBoolean && (text == "true" || text == "false");
    const ValueFit fit =
        appendCell(column, isTruth ? Cell(Boolean{text == "true"}) : Cell(BytesView(text)), arena);
    if (fit != ValueFit::kNone) return fit;
    column.nulls.back() = 1;
    return ValueFit::kPartlyNull;
}

ValueFit appendNested(ParquetColumn& column, BytesView json, ByteArena& arena)
{
    JsonItems items(json);
    const bool isList = column.kind == ParquetKind::kList;
    const bool isPresent = isList ? items.isArray() : items.isObject();
    column.nulls.push_back(isPresent ? 0 : 1);
    ValueFit fit = isPresent || json == "null" ? ValueFit::kExact : ValueFit::kPartlyNull;
    if (!isList) {
        for (ParquetColumn& member : column.children)
            fit = std::max(
                fit,
                appendPart(member, isPresent ? memberOfRow(json, member.name) : "null", arena));
        return fit;
    }
    ParquetColumn& elements = column.children.front();
    while (isPresent && items.next())
        fit = std::max(fit, appendPart(elements, items.value(), arena));
    column.cells.push_back(std::ssize(elements.nulls));
    return fit;
}

std::optional<Bytes> bytesOfText(BytesView text)
{
    if (!text.starts_with("\\x")) return fromBase64(text);
    Bytes bytes = fromHex(text.substr(2));
    if (2 * bytes.size() + 2 != text.size()) return std::nullopt;
    return bytes;
}

}  // namespace

BytesView textOfCell(const Cell& cell, ScalarText& room)
{
    if (const auto* text = std::get_if<BytesView>(&cell)) return *text;
    if (const auto* json = std::get_if<JsonText>(&cell)) return json->text;
    if (const auto* number = std::get_if<LongNumber>(&cell)) return number->text;
    return {room.data(), writeScalar(room.data(), cell)};
}

ValueFit appendCell(ParquetColumn& column, const Cell& cell, ByteArena& arena)
{
    using enum ValueFit;
    const bool isAbsent = std::holds_alternative<std::monostate>(cell);
    if (!column.children.empty()) {
        ScalarText room{};
        return appendNested(column, isAbsent ? "null" : textOfCell(cell, room), arena);
    }
    column.nulls.push_back(isAbsent ? 1 : 0);
    if (column.kind < ParquetKind::kDecimal) {
        const auto number = isAbsent ? 0 : numberOfCell(cell, column.kind);
        column.cells.push_back(number.value_or(0));
        return number ? kExact : kNone;
    }
    BytesView& stored = column.texts.emplace_back();
    if (isAbsent) return kExact;
    if (column.kind == ParquetKind::kDecimal) {
        bool isRounded = false;
        const std::optional<DecimalDigits> digits = digitsOfCell(cell, column.scale, isRounded);
        if (!digits) return kNone;
        stored = arena.store({reinterpret_cast<const char*>(&*digits), sizeof *digits});
        return isRounded ? kRounded : kExact;
    }
    ScalarText room{};
    const BytesView text = textOfCell(cell, room);
    if (column.kind == ParquetKind::kBytes) {
        const std::optional<Bytes> bytes = bytesOfText(text);
        if (bytes) stored = arena.store(*bytes);
        return bytes ? kExact : kNone;
    }
    // Readers refuse a whole file for one invalid string.
    const bool isValid = isUtf8(text);
    stored = isValid ? arena.store(text) : arena.store(withValidUtf8(text));
    return isValid ? kExact : kRepaired;
}

}  // namespace foreshard
