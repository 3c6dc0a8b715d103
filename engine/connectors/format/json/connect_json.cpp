#include "engine/connectors/format/json/connect_json.h"

#include "engine/common/base/hex.h"
#include "engine/common/model/job/event_time.h"
#include "engine/connectors/encoding/json_document.h"

#include <algorithm>

namespace foreshard {
namespace {

const JsonDocument* connectFieldAt(const JsonDocument& schema, BytesView path)
{
    if (path.empty()) return &schema;
    const JsonDocument* found = nullptr;
    for (const JsonDocument& field : schema["fields"].items) {
        const std::string& name = field["field"].text;
        if (name == path) return &field;
        if (found != nullptr || (path.size() > name.size() && path[name.size()] != '.')) continue;
        if (std::ranges::equal(name, path.substr(0, name.size()), {}, JsonRules::folded,
                               JsonRules::folded))
            found = connectFieldAt(field, path.substr(std::min(path.size(), name.size() + 1)));
    }
    return found;
}

ConnectType connectTypeOf(const JsonDocument& field)
{
    ConnectType type{.isArray = field["type"].text == "array"};
    const JsonDocument& value = type.isArray ? field["items"] : field;
    const std::string& name = value["name"].text;
    type.time = LogicalTime::named(name);
    type.hasVariableScale = name == "io.debezium.data.VariableScaleDecimal";
    if (name == "org.apache.kafka.connect.data.Decimal")
        type.scale = value["parameters"]["scale"].integer();
    if (name == "io.debezium.time.MicroDuration") type.durationPerMs = 1000;
    if (name == "io.debezium.time.NanoDuration") type.durationPerMs = 1'000'000;
    return type;
}

std::optional<Bytes> connectDecimal(BytesView base64, std::optional<std::int64_t> scale)
{
    const std::optional<Bytes> unscaled = fromBase64(base64);
    return unscaled && scale ? unscaledText(*unscaled, *scale) : std::nullopt;
}

std::optional<Bytes> connectTime(const LogicalTime& time, BytesView text)
{
    const bool isDate = time.kind == LogicalTime::Kind::kDate;
    if (const auto end = infiniteTime(text, isDate)) return Bytes(*end);
    const std::optional<std::int64_t> count = wholeInteger(text);
    if (!count) return std::nullopt;
    if (time.kind == LogicalTime::Kind::kTimeOfDay && *count == kDayMs * time.perMs)
        return "24:00:00";
    // The bare count could pass for a time in another unit.
    return time.text(*count).value_or("out of range: " + Bytes(text));
}

std::optional<Bytes> connectScalar(const ConnectType& type, const JsonDocument& value)
{
    if (type.hasVariableScale) return connectDecimal(value["value"].text, value["scale"].integer());
    if (type.scale) return connectDecimal(value.text, type.scale);
    if (type.time) return connectTime(*type.time, value.text);
    const std::optional<std::int64_t> count = value.integer();
    if (!count || type.durationPerMs == 0) return std::nullopt;
    return std::to_string(*count / type.durationPerMs) + " ms";
}

std::optional<Bytes> connectArray(const ConnectType& type, const JsonDocument& array)
{
    const char* const quote = type.scale || type.hasVariableScale ? "" : "\"";
    Bytes out = "[";
    for (const JsonDocument& item : array.items) {
        if (out.size() > 1) out += ',';
        if (item.text.empty() && item.items.empty())
            out += "null";
        else if (const std::optional<Bytes> text = connectScalar(type, item))
            out.append(quote).append(*text).append(quote);
        else
            return std::nullopt;
    }
    return out + ']';
}

std::vector<std::string> envelopePaths(std::vector<std::string> columns)
{
    for (std::string& column : columns)
        column.insert(0, "payload.");
    columns.insert(columns.end(), {"schema", "payload"});
    return columns;
}

}  // namespace

std::optional<Bytes> ConnectType::decode(BytesView text, bool asNumber) const
{
    const bool isDecimal = scale || hasVariableScale;
    if (!isDecimal && (asNumber || (!time && durationPerMs == 0))) return std::nullopt;
    if (!isArray && !hasVariableScale) {
        JsonDocument scalar;
        scalar.text = text;
        return connectScalar(*this, scalar);
    }
    // With decimal.format=NUMERIC, the elements are plain numbers.
    if (isDecimal && text.find('"') == BytesView::npos) return std::nullopt;
    const std::optional<JsonDocument> value = JsonDocument::parse(text);
    if (!value || isArray != (value->kind == JsonDocument::Kind::kArray)) return std::nullopt;
    return isArray ? connectArray(*this, *value) : connectScalar(*this, *value);
}

ConnectSchema::ConnectSchema(std::vector<std::string> paths)
    : paths_(std::move(paths)), types_(paths_.size())
{
}

void ConnectSchema::use(BytesView schema)
{
    if (schema == text_) return;
    text_ = schema;
    const JsonDocument root = JsonDocument::parse(schema).value_or(JsonDocument{});
    for (std::size_t i = 0; i < paths_.size(); ++i) {
        const JsonDocument* const field = connectFieldAt(root, paths_[i]);
        types_[i] = field != nullptr ? connectTypeOf(*field) : ConnectType{};
    }
}

ConnectEnvelope::ConnectEnvelope(const std::vector<std::string>& columns, const JsonRules& rules)
    : columns_(columns.size()), scan_(envelopePaths(columns), rules), schema_(columns)
{
}

bool ConnectEnvelope::read(BytesView record)
{
    using Found = JsonScan::Found;
    if (!scan_.read(record)) return false;
    if (scan_.at(columns_ + 1).found != Found::kOther && !isTombstone()) return false;
    const JsonScan::Captured& schema = scan_.at(columns_);
    if (schema.found != Found::kOther && schema.found != Found::kNull) return false;
    schema_.use(schema.found == Found::kOther ? schema.text : BytesView());
    return true;
}

bool ConnectEnvelope::isTombstone() const
{
    return scan_.at(columns_ + 1).found == JsonScan::Found::kNull;
}

bool ConnectEnvelope::has(std::size_t column) const
{
    return scan_.at(column).found != JsonScan::Found::kNothing;
}

std::optional<BytesView> ConnectEnvelope::value(std::size_t column, bool asNumber)
{
    const JsonScan::Captured& field = scan_.at(column);
    if (!field.isPlain() && field.found != JsonScan::Found::kOther) return std::nullopt;
    const ConnectType& type = schema_.type(column);
    if (type.scale && field.found == JsonScan::Found::kNumber) return field.text;
    std::optional<Bytes> plain = type.decode(field.text, asNumber);
    if (!plain) return field.text;
    return decoded_ = std::move(*plain);
}

std::optional<BytesView> infiniteTime(BytesView text, bool isDate)
{
    constexpr BytesView kFromAvro = "out of range: ";
    if (text.starts_with(kFromAvro)) text.remove_prefix(kFromAvro.size());
    // Words, then counts of milli-, micro- and nanoseconds. Dates overflow in the JDBC driver.
    static constexpr BytesView kLate[] = {"infinity", "9223372036825200", "9223372036825200000",
                                          "9223372036854775807", "-5877611-06-21Z"};
    static constexpr BytesView kEarly[] = {"-infinity", "-9223372036832400", "-9223372036832400000",
                                           "-9223372036854775808", "-5877611-06-22Z"};
    if (std::ranges::count(kLate, text) > 0 || text.starts_with("+294247-01-")
        || (isDate && (text == "2146033979" || text == "-2147472692")))
        return isDate ? "9999-12-31" : "9999-12-31T23:59:59.999Z";
    if (std::ranges::count(kEarly, text) > 0 || text.starts_with("-290308-12-")
        || (isDate && text == "-2147472691"))
        return isDate ? "0001-01-01" : "0001-01-01T00:00:00.000Z";
    return std::nullopt;
}

bool isNonFiniteNumber(BytesView text)
{
    static constexpr BytesView kNonFinite[] = {"NaN", "Infinity",          "-Infinity",
                                               "NAN", "POSITIVE_INFINITY", "NEGATIVE_INFINITY"};
    return !text.empty() && text.back() > '9' && std::ranges::count(kNonFinite, text) > 0;
}

std::vector<std::string> placeholderForms(const std::string& placeholder)
{
    const auto inQuotes = [](const std::string& text) { return '"' + text + '"'; };
    std::vector<std::string> forms;
    for (const std::string& text : {placeholder, toBase64(placeholder), toHex(placeholder)})
        forms.insert(forms.end(), {text, inQuotes(text), '[' + inQuotes(text) + ']'});
    std::string numbers;
    std::string dates;
    for (const char byte : placeholder) {
        const char separator = numbers.empty() ? '[' : ',';
        numbers += separator + std::to_string(byte);
        dates +=
            separator + inQuotes(LogicalTime{LogicalTime::Kind::kDate}.text(byte).value_or(""));
    }
    forms.insert(forms.end(), {numbers + ']', dates + ']',
                               '{' + inQuotes(placeholder) + ':' + inQuotes(placeholder) + '}'});
    // The UUID of version 3 that has the placeholder as its name.
    if (placeholder == kDefaultPlaceholder)
        forms.emplace_back(R"(["b68a35a7-17ad-35b3-af2a-ae46edb4545a"])");
    return forms;
}

}  // namespace foreshard
