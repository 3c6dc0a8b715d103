#include "engine/query/pipeline/steps/change_events.h"

#include "engine/connectors/encoding/json_document.h"
#include "engine/connectors/encoding/logical_values.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/json/json_scan.h"
#include "engine/connectors/format/readable.h"
#include "engine/query/pipeline/steps/message_key.h"

namespace foreshard::sql {
namespace {

// PostgreSQL does not log a large value that an update leaves unchanged.
constexpr BytesView kUnavailableValue = "__debezium_unavailable_value";

BytesView capturedText(const JsonScan::Captured& field, ByteArena& arena)
{
    if (field.found == JsonScan::Found::kNothing || field.found == JsonScan::Found::kNull)
        return kNullText;
    return field.decoded ? arena.store(field.text) : field.text;
}

JsonScan scanOfColumns(const Fields& columns)
{
    std::vector<std::string> paths;
    for (const Field& column : columns)
        paths.push_back(column.name);
    return JsonScan(std::move(paths), {true});
}

// Without a schema, the size of a timestamp shows its unit. Debezium never writes seconds.
LogicalTime guessedTime(TypeKind kind, std::int64_t count)
{
    if (kind == TypeKind::kDate) return {LogicalTime::Kind::kDate};
    const std::int64_t size = std::abs(count / 1000);
    return {LogicalTime::Kind::kLocal, size >= 253'402'300'800'000 ? 1'000'000
                                       : size >= 10'000'000'000    ? 1000
                                                                   : 1};
}

class DebeziumReader {
public:
    DebeziumReader(const SourceTable& table, bool guessesUnits, ParsedBatch& block, TableTexts& out)
        : table_(table),
          guessesUnits_(guessesUnits),
          block_(block),
          out_(out),
          scan_(scanOfColumns(table.columns)),
          encodings_(table.columns.size())
    {
    }
    void read(std::uint32_t record);

private:
    struct Encoding {
        std::optional<LogicalTime> time;
        std::optional<std::int64_t> scale;
    };

    void readSchema(BytesView schema);
    void addRow(BytesView object, bool retracts);
    BytesView decoded(std::size_t column, BytesView text);
    BytesView decodedNumber(std::size_t column, BytesView text);
    void refuse(std::string detail)
    {
        out_.reject(record_, RejectReason::kInvalidChange, std::move(detail));
    }

    const SourceTable& table_;
    bool guessesUnits_;
    ParsedBatch& block_;
    TableTexts& out_;
    JsonScan scan_;
    BytesView schema_;  // that encodings_ were read from
    std::vector<Encoding> encodings_;
    std::uint32_t record_ = 0;
};

void DebeziumReader::read(std::uint32_t record)
{
    record_ = record;
    const auto& texts = block_.records.texts;
    const std::size_t first = isNull(texts[0][record]) ? 3 : 0;  // in kDebeziumFields
    const BytesView op = texts[first][record];
    const BytesView before = texts[first + 1][record];
    if (isNull(op)) return refuse("there is no \"op\": this is not a Debezium change event");
    const bool retracts = op == "u" || op == "d";
    if (!retracts && op != "c" && op != "r")
        return refuse("op '" + readable(op) + "' is not supported: only c, r, u and d are applied");
    if (retracts && isNull(before) && (op == "d" || table_.primaryKey.empty()))
        return refuse(
            "\"before\" is missing: set REPLICA IDENTITY FULL in the database; for updates, a "
            "PRIMARY KEY in CREATE TABLE is enough");
    if (const BytesView schema = texts[6][record]; schema != schema_) readSchema(schema);
    if (retracts && !isNull(before)) addRow(before, true);
    if (op != "d") addRow(texts[first + 2][record], false);
}

void DebeziumReader::readSchema(BytesView schema)
{
    schema_ = schema;
    encodings_.assign(encodings_.size(), {});
    const JsonDocument envelope = JsonDocument::parse(schema).value_or(JsonDocument{});
    for (const JsonDocument& part : envelope["fields"].items) {
        if (part["field"].text != "after") continue;
        for (const JsonDocument& field : part["fields"].items) {
            for (std::size_t i = 0; i < encodings_.size(); ++i) {
                if (!std::ranges::equal(field["field"].text, table_.columns[i].name, {},
                                        JsonRules::folded, JsonRules::folded))
                    continue;
                encodings_[i].time = LogicalTime::named(field["name"].text);
                if (field["name"].text == "org.apache.kafka.connect.data.Decimal")
                    encodings_[i].scale = field["parameters"]["scale"].integer();
            }
        }
    }
}

void DebeziumReader::addRow(BytesView object, bool retracts)
{
    if (!scan_.read(object))
        return refuse(std::string(retracts ? "\"before\"" : "\"after\"") + " is not an object");
    const bool hasBefore = !out_.records.empty() && out_.records.back() == record_;
    for (std::size_t i = 0; i < out_.columns.size(); ++i) {
        TextColumn& column = out_.columns[i];
        BytesView text = capturedText(scan_.at(i), block_.arena);
        if (text == kUnavailableValue) {
            text = hasBefore ? column.back() : kNullText;
            if (text.empty() && (!retracts || table_.primaryKey.empty()))
                refuse("column " + table_.columns[i].name
                       + ": the database did not log this value: set REPLICA IDENTITY FULL");
        } else if (!text.empty()) {
            text = decoded(i, text);
        }
        column.push_back(text);
    }
    out_.retracts.set(out_.records.size(), retracts ? 1 : 0);
    out_.records.push_back(record_);
}

BytesView DebeziumReader::decoded(std::size_t column, BytesView text)
{
    const TypeKind kind = table_.columns[column].type.kind;
    if (kind == TypeKind::kDecimal || kind == TypeKind::kDouble || encodings_[column].scale)
        return decodedNumber(column, text);
    const std::optional<LogicalTime>& declared = encodings_[column].time;
    const bool guesses = kind == TypeKind::kDate || (kind == TypeKind::kTimestamp && guessesUnits_);
    if (kind == TypeKind::kBigint || (!declared && !guesses)) return text;
    const std::optional<std::int64_t> count = wholeInteger(text);
    if (!count) return text;
    if (const auto iso = declared.value_or(guessedTime(kind, *count)).text(*count))
        return block_.arena.store(*iso);
    out_.reject(
        record_, RejectReason::kColumnType,
        "column " + table_.columns[column].name + ": the time " + Bytes(text) + " is out of range");
    return kNullText;
}

BytesView DebeziumReader::decodedNumber(std::size_t column, BytesView text)
{
    std::optional<std::int64_t> scale = encodings_[column].scale;
    if (scan_.at(column).found == JsonScan::Found::kNumber || (!scale && parseNumber(text)))
        return text;
    std::optional<Bytes> unscaled = fromBase64(text);
    if (const auto variable = text.starts_with('{') ? JsonDocument::parse(text) : std::nullopt) {
        scale = (*variable)["scale"].integer();
        unscaled = fromBase64((*variable)["value"].text);
    }
    if (!unscaled) return text;
    if (scale) return block_.arena.store(unscaledText(*unscaled, *scale).value_or(Bytes(text)));
    out_.reject(record_, RejectReason::kColumnType,
                "column " + table_.columns[column].name + ": '" + readable(text)
                    + "' is a binary decimal without its scale: set decimal.handling.mode=string "
                      "or schemas.enable=true in the connector");
    return kNullText;
}

BytesView textOfKeyPart(const SourceTable& table, const MessageKey& key, std::size_t position,
                        ByteArena& arena)
{
    const MessageKey::Part part = key.part(position);
    if (isNull(part.text) || (table.rules && key.isOpaque())) return kNullText;
    if (part.text.empty()) return kZeroLengthText;
    if (!table.rules || (part.isNumber && part.type.scale)) return arena.store(part.text);
    const bool asNumber = table.columns[table.primaryKey[position]].type.kind == TypeKind::kBigint;
    return arena.store(part.type.decode(part.text, asNumber).value_or(Bytes(part.text)));
}

}  // namespace

void readDebezium(const SourceTable& table, const Dialect& dialect, ParsedBatch& block,
                  TableTexts& texts)
{
    DebeziumReader reader(table, dialect.timeFormats.empty(), block, texts);
    for (const std::uint32_t record : std::exchange(texts.records, {}))
        reader.read(record);
}

void readUpserts(const SourceTable& table, ParsedBatch& block, TableTexts& texts)
{
    MessageKey parsed(table);
    for (std::size_t row = 0; row < texts.records.size(); ++row) {
        const BytesView key = block.records.texts[table.columns.size()][texts.records[row]];
        if (block.records.texts[table.columns.size() + 1][texts.records[row]] == "true")
            texts.retracts.set(row, 1);
        for (std::size_t part = 0; part < table.primaryKey.size(); ++part) {
            BytesView& text = texts.columns[table.primaryKey[part]][row];
            if (!isNull(text)) continue;
            parsed.read(key);
            text = textOfKeyPart(table, parsed, part, block.arena);
        }
    }
    if (!table.rules) return;
    // As in Debezium's own events, a number that SQL cannot hold does not stop the job.
    for (std::size_t i = 0; i < table.columns.size(); ++i) {
        if (!table.columns[i].type.isNumber()) continue;
        texts.nonFinite +=
            static_cast<std::size_t>(std::ranges::count_if(texts.columns[i], isNonFiniteNumber));
        std::ranges::replace_if(texts.columns[i], isNonFiniteNumber, kNullText);
    }
}

}  // namespace foreshard::sql
