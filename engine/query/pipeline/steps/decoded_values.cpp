#include "engine/query/pipeline/steps/decoded_values.h"

#include "engine/common/model/job/event_time.h"
#include "engine/connectors/encoding/json_document.h"
#include "engine/connectors/encoding/logical_values.h"
#include "engine/connectors/format/field_values.h"
#include "engine/query/pipeline/scalar/exact_number.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/value_text.h"

namespace foreshard::sql {
namespace {

// Reverses LogicalTime::text(), whose number of digits shows the unit.
std::optional<std::int64_t> countOfLogicalTime(BytesView text)
{
    constexpr BytesView kOutOfRange = "out of range: ";
    constexpr std::size_t kDateBytes = 10;
    constexpr std::size_t kMillisEnd = 23;
    if (text.starts_with(kOutOfRange)) return wholeInteger(text.substr(kOutOfRange.size()));
    std::string iso = (text.find(':') == 2 ? "1970-01-01T" : "") + std::string(text);
    if (iso.ends_with('Z')) iso.pop_back();
    if (iso.find('-') != 4) return std::nullopt;
    const std::optional<std::int64_t> ms = parseEventTime(BytesView(iso).substr(0, kMillisEnd));
    if (!ms) return std::nullopt;
    if (iso.size() == kDateBytes) return *ms / kDayMs;
    if (iso.size() == kMillisEnd) return ms;
    if (iso.size() != kMillisEnd + 3 && iso.size() != kMillisEnd + 6) return std::nullopt;
    const std::int64_t rest = wholeInteger(BytesView(iso).substr(kMillisEnd)).value_or(-1);
    const exact::Wide count =
        exact::Wide{*ms} * (iso.size() == kMillisEnd + 3 ? 1000 : 1'000'000) + rest;
    if (rest < 0 || count > INT64_MAX || count < INT64_MIN) return std::nullopt;
    return static_cast<std::int64_t>(count);
}

std::optional<std::int64_t> cellOfProtobufDuration(const JsonDocument& object, DataType type)
{
    constexpr std::int64_t kSecondsMax = 315'576'000'000;  // of duration.proto
    const auto seconds = object["seconds"].integer();
    const auto nanos = object["nanos"].integer();
    if (object.items.size() != 2 || !seconds || !nanos || *seconds > kSecondsMax
        || *seconds < -kSecondsMax)
        return std::nullopt;
    return type.scale == 0 ? *seconds * 1000 + *nanos / 1'000'000
                           : *seconds * 1'000'000 + *nanos / 1000;
}

// Months, days and milliseconds, as little-endian numbers of four bytes. A month has no fixed
// length.
std::optional<std::int64_t> cellOfAvroDuration(BytesView base64, DataType type)
{
    const Bytes bytes = fromBase64(base64).value_or("");
    if (bytes.size() != 12) return std::nullopt;
    std::array<std::int64_t, 3> parts{};
    for (std::size_t i = bytes.size(); i-- > 0;)
        parts[i / 4] = parts[i / 4] * 256 + static_cast<unsigned char>(bytes[i]);
    if (parts[0] != 0) return std::nullopt;
    return parseCell(std::to_string(parts[1] * kDayMs + parts[2]) + "ms", type);
}

std::optional<Bytes> numeralOfDecodedValue(BytesView text)
{
    const auto object = text.starts_with('{') ? JsonDocument::parse(text) : std::nullopt;
    if (object && object->items.size() == 1) {  // google.type.Decimal
        if (text == R"({"value":""})") return "0";
        const Bytes& numeral = (*object)["value"].text;
        return numeral.empty() ? std::nullopt : std::optional(numeral);
    }
    const std::optional<std::int64_t> count = countOfLogicalTime(text);
    return count ? std::optional(std::to_string(*count)) : std::nullopt;
}

std::optional<std::int64_t> cellOfDecodedValue(BytesView text, DataType type)
{
    if (type.kind == TypeKind::kInterval) {
        const auto object = text.starts_with('{') ? JsonDocument::parse(text) : std::nullopt;
        return object ? cellOfProtobufDuration(*object, type) : cellOfAvroDuration(text, type);
    }
    const auto numeral = type.isNumber() ? numeralOfDecodedValue(text) : std::nullopt;
    if (!numeral) return std::nullopt;
    return parseCell(*numeral, type);
}

bool readDecodedNumeric(BytesView text, DataType type, ByteArena& arena, BytesView& out)
{
    const auto numeral = type.isNumber() ? numeralOfDecodedValue(text) : std::nullopt;
    Bytes stored;
    if (!numeral || !appendStoredText(stored, *numeral, type)) return false;
    out = arena.store(stored);
    return true;
}

}  // namespace

bool usesSchemaRegistry(BytesView sourceUri)
{
    return sourceUri.find("?registry=") != BytesView::npos
           || sourceUri.find("&registry=") != BytesView::npos;
}

void readDecodedValues(std::span<const BytesView> texts, std::vector<std::size_t>& invalid,
                       Column& column, ByteArena& arena)
{
    std::erase_if(invalid, [&](std::size_t row) {
        if (column.type.isText())
            return readDecodedNumeric(texts[row], column.type, arena, column.texts[row]);
        const std::optional<std::int64_t> cell = cellOfDecodedValue(texts[row], column.type);
        if (cell) column.cells[row] = *cell;
        return cell.has_value();
    });
}

}  // namespace foreshard::sql
