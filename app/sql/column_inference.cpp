#include "app/sql/column_inference.h"

#include "engine/connectors/format/csv_header.h"
#include "engine/connectors/format/csv_syntax.h"
#include "engine/connectors/format/field_values.h"
#include "engine/job/directory/format_detection.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/pipeline/table/table_options.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

namespace foreshard {
namespace {

using sql::TypeKind;

constexpr std::size_t kInferenceBytes = 256U << 10U;

Error notInferred(const std::string& cause)
{
    return {Errc::kInvalid, "the table's columns cannot be inferred: " + cause
                                + ": declare them, as in CREATE TABLE t (id BIGINT, name TEXT)"};
}

void widen(TypeKind& known, TypeKind seen)
{
    const TypeKind low = std::min(known, seen);
    const TypeKind high = std::max(known, seen);
    if (low == high || low == TypeKind::kNull || high == TypeKind::kJson
        || (low == TypeKind::kBigint && high == TypeKind::kDouble))
        known = high;
    else
        known = low == TypeKind::kTimestamp && high == TypeKind::kDate ? low : TypeKind::kText;
}

TypeKind typeOfString(BytesView text)
{
    constexpr std::size_t kDateLength = 10;
    if (text.size() < kDateLength || parseNumber(text) || !parseEventTime(text))
        return TypeKind::kText;
    return text.size() == kDateLength ? TypeKind::kDate : TypeKind::kTimestamp;
}

TypeKind typeOfCsvField(BytesView text, const Dialect& dialect)
{
    if (text.empty() || std::ranges::count(dialect.nulls, text) > 0) return TypeKind::kNull;
    if (text == "true" || text == "false") return TypeKind::kBoolean;
    std::string number(text);
    std::erase_if(number, [&](char c) { return dialect.thousands.find(c) != std::string::npos; });
    std::ranges::replace(number, dialect.decimal, '.');
    if (!parseNumber(number)) return typeOfString(text);
    if (number.find_first_of(".eE") != std::string::npos) return TypeKind::kDouble;
    // Postcodes, phone numbers and very long ids would lose digits.
    const bool isCode = number.size() > 1 && (number[0] == '0' || number[0] == '+');
    return isCode || !sql::parseCell(number, {TypeKind::kBigint}) ? TypeKind::kText
                                                                  : TypeKind::kBigint;
}

sql::Fields csvColumns(BytesView text, Dialect dialect)
{
    std::vector<std::string> names = dialect.columns;
    if (const auto header = findCsvHeader(text, true, dialect, {}); header && dialect.header) {
        if (names.empty()) names = header->names;
        dialect.delimiter = header->delimiter;
        dialect.padded = header->padded;
        text.remove_prefix(header->end);
    }
    const CsvSyntax syntax(dialect);
    sql::Fields columns(names.size());
    std::vector<CsvField> fields;
    for (std::size_t end = 0; end < text.size();) {
        end = std::min(text.find('\n', end), text.size() - 1) + 1;
        fields.clear();
        const RejectReason reason = syntax.split(withoutLineEnd(text.substr(0, end)), fields);
        if (reason == RejectReason::kUnclosedQuote) continue;
        const bool comment = !dialect.comment.empty() && text.starts_with(dialect.comment);
        text.remove_prefix(std::exchange(end, 0));
        if (comment || reason != RejectReason::kNone) continue;
        if (columns.empty()) columns.resize(fields.size());
        for (std::size_t i = 0; fields.size() == columns.size() && i < fields.size(); ++i)
            widen(columns[i].type.kind, typeOfCsvField(trimmed(fields[i].text), dialect));
    }
    for (std::size_t i = 0; i < columns.size(); ++i)
        columns[i].name = i < names.size() ? names[i] : "column" + std::to_string(i + 1);
    return columns;
}

TypeKind typeOfJson(const nlohmann::ordered_json& value)
{
    if (value.is_string()) return typeOfString(value.get_ref<const std::string&>());
    if (value.is_number()) return value.is_number_integer() ? TypeKind::kBigint : TypeKind::kDouble;
    if (value.is_boolean()) return TypeKind::kBoolean;
    return value.is_null() ? TypeKind::kNull : TypeKind::kJson;
}

// Takes the next object off `text`. Empty at the end; nesting that is too deep ends the sample.
BytesView nextObject(BytesView& text)
{
    constexpr int kNestingMax = 256;
    text.remove_prefix(std::min(text.find('{'), text.size()));
    int depth = 0;
    bool quoted = false;
    for (std::size_t at = 0; at < text.size() && depth < kNestingMax; ++at) {
        const char c = text[at];
        if (c == '\\') ++at;
        if (c == '"') quoted = !quoted;
        if (!quoted) depth += c == '{' || c == '[' ? 1 : c == '}' || c == ']' ? -1 : 0;
        if (depth == 0) return std::exchange(text, text.substr(at + 1)).substr(0, at + 1);
    }
    return {};
}

sql::Fields jsonColumns(BytesView text, bool debezium)
{
    sql::Fields columns;
    for (BytesView object = nextObject(text); !object.empty(); object = nextObject(text)) {
        const auto parsed = nlohmann::ordered_json::parse(object, nullptr, false);
        const nlohmann::ordered_json* row = &parsed;
        if (debezium && row->contains("payload")) row = &row->at("payload");
        if (debezium && row->contains("after"))
            row = &row->at("after");
        else if (debezium && row->contains("op"))
            continue;
        if (!row->is_object()) continue;
        for (const auto& member : row->items()) {
            auto column = std::ranges::find(columns, member.key(), &sql::Field::name);
            if (column == columns.end()) column = columns.insert(column, {member.key(), {}});
            widen(column->type.kind, typeOfJson(member.value()));
        }
    }
    return columns;
}

}  // namespace

Result<sql::Fields> inferTableColumns(sql::Options options)
{
    constexpr char kNoFile[] = "it is not a CSV or JSON file";
    if (options.contains("connector") && !options["connector"].starts_with("file"))
        return notInferred(kNoFile);
    std::erase_if(options, [](const auto& option) { return option.first.starts_with("cache_"); });
    StreamSchema schema;
    FS_TRY(schema.sources.emplace_back(), sql::sourceOfTable(options));
    const Result<SourceUri> uri = parseSourceUri(schema.sources.front().uri);
    if (!uri.ok() || uri->kind != SourceKind::kFile || uri->format == RecordFormatKind::kLines)
        return notInferred(kNoFile);
    FS_TRY(const Dialect dialect, dialectOf(schema));
    FS_TRY(const Bytes sample, sampleOfFiles(uri->path, dialect.encoding, kInferenceBytes));
    const BytesView text = withoutByteOrderMark(sample);
    const bool debezium = options["envelope"] == "debezium" || options["format"] == "debezium-json";
    const std::size_t wholeRows = sample.size() < kInferenceBytes ? text.size() : text.rfind('\n');
    sql::Fields columns = uri->format == RecordFormatKind::kCsv
                              ? csvColumns(text.substr(0, wholeRows), dialect)
                              : jsonColumns(text, debezium);
    std::erase_if(columns, [](const sql::Field& column) { return column.name.empty(); });
    if (columns.empty()) return notInferred(uri->path + " is missing or has no rows");
    for (sql::Field& column : columns)
        if (column.type.kind == TypeKind::kNull) column.type.kind = TypeKind::kText;
    return columns;
}

}  // namespace foreshard
