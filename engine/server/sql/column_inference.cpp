#include "engine/server/sql/column_inference.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/model/job/sql_lexer.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/rows/output_layout.h"
#include "engine/connectors/parquet/parquet_dataset.h"
#include "engine/job/directory/format_detection.h"
#include "engine/query/pipeline/scalar/array_calls.h"
#include "engine/query/pipeline/scalar/result_types.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/pipeline/table/sql_words.h"
#include "engine/query/pipeline/table/table_options.h"
#include "engine/query/sql/compile.h"
#include "engine/server/sql/database_tables.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::size_t kInferenceBytes = 8U << 20U;
constexpr std::size_t kDetectionBytes = 192U << 10U;

Error notInferred(const std::string& cause)
{
    return {Errc::kInvalid, "the table's columns cannot be inferred: " + cause
                                + ": declare them, as in CREATE TABLE t (id BIGINT, name TEXT)"};
}

sql::DataType sqlTypeOf(const ParquetColumn& column, std::size_t depth = 0);

sql::DataType plainTypeOfNested(const ParquetColumn& column)
{
    const sql::DataType json{sql::TypeKind::kJson};
    return column.kind == ParquetKind::kList ? sql::arrayOf(json) : json;
}

sql::DataType typeOfNested(const ParquetColumn& column, std::size_t depth)
{
    if (depth >= sql::TypeDetail::kDepthMax / 2) return plainTypeOfNested(column);
    sql::Fields parts;
    for (const ParquetColumn& child : column.children) {
        // Later files may have values of any type there.
        const bool isUntyped = child.kind == ParquetKind::kNull;
        parts.push_back(
            {child.name, isUntyped ? plainTypeOfNested(child) : sqlTypeOf(child, depth + 1)});
    }
    // In Flink's dialect, the elements keep the arithmetic of JSON.
    if (column.kind == ParquetKind::kList)
        return sql::computedArray(sql::arrayOf(parts.front().type));
    const bool hasNames = std::ranges::count(parts, "", &sql::Field::name) == 0;
    return hasNames ? sql::rowOf(std::move(parts)) : plainTypeOfNested(column);
}

// Empty: the type is the one that a reader would expect.
std::string doubtOnColumn(const ParquetColumn& column)
{
    constexpr int kMicrosDigits = 6;
    if (column.kind == ParquetKind::kBytes)
        return "is BYTEA, because the files do not mark it as a string: if it is one, declare it "
               "as TEXT";
    if (sqlTypeOf(column).isTemporal() && column.scale > kMicrosDigits)
        return "is stored in nanoseconds, and keeps microseconds: declare it as TEXT to keep all "
               "digits";
    return {};
}

sql::DataType sqlTypeOf(const ParquetColumn& column, std::size_t depth)
{
    using sql::TypeKind;
    switch (column.kind) {
        case ParquetKind::kBoolean:
            return {TypeKind::kBoolean};
        case ParquetKind::kInteger:
            return {TypeKind::kBigint};
        case ParquetKind::kUnsigned:
            return sql::decimalType(20, 0);
        case ParquetKind::kFloat:
        case ParquetKind::kDouble:
            return {TypeKind::kDouble};
        case ParquetKind::kDate:
            return {TypeKind::kDate};
        case ParquetKind::kInstant:
            return sql::preciseType(TypeKind::kTimestamp);
        case ParquetKind::kLocalTime:
            return {TypeKind::kTimestamp, sql::kMicrosScale, sql::TypeForm::kLocal};
        case ParquetKind::kTimeOfDay:
            return sql::preciseType(TypeKind::kTime);
        case ParquetKind::kDuration:
            return sql::preciseType(TypeKind::kInterval);
        case ParquetKind::kDecimal:
            return sql::decimalType(column.precision - column.scale, std::max(0, column.scale));
        case ParquetKind::kBytes:
            return {TypeKind::kBytes};
        case ParquetKind::kUuid:
            return {TypeKind::kText, 0, sql::TypeForm::kUuid};
        case ParquetKind::kList:
        case ParquetKind::kStruct:
            return typeOfNested(column, depth);
        case ParquetKind::kJson:
        case ParquetKind::kMap:
            return {TypeKind::kJson};
        case ParquetKind::kText:
        case ParquetKind::kNull:
        case ParquetKind::kUnsupported:
            break;
    }
    return {TypeKind::kText};
}

Result<InspectedTable> inspectParquet(const std::string& uri)
{
    FS_TRY(ParquetDataset dataset, ParquetDataset::open(uri));
    const Result<ParquetColumns> columns = dataset.schema();
    if (!columns.ok() && columns.error().code == Errc::kNotFound)
        return notInferred("no file matches " + uri);
    if (!columns.ok()) return columns.error();
    InspectedTable table;
    for (const ParquetColumn& column : *columns) {
        const sql::DataType type = sqlTypeOf(column);
        table.inferred.columns.push_back({column.name, type});
        if (type.detail != nullptr)
            table.inferred.plainTypes[column.name] = plainTypeOfNested(column);
        if (std::string doubt = doubtOnColumn(column); !doubt.empty())
            table.inferred.doubts[column.name] = std::move(doubt);
        if (column.name == kChangeColumn)
            table.forms.doubts.emplace_back(
                "the files have the column _op, so they are a log of changes: "
                "a row with _op = 'delete' is read like any other: subtract it in the query");
    }
    return table;
}

// `declared` is empty if the columns are to be inferred.
Result<InspectedTable> inspectFiles(sql::Options options, const sql::Fields& declared)
{
    constexpr char kNoFile[] = "it is not a CSV, JSON or Parquet file";
    if (options.contains("connector") && !options["connector"].starts_with("file"))
        return notInferred(kNoFile);
    std::erase_if(options, [](const auto& option) { return option.first.starts_with("cache_"); });
    FS_TRY(const NamedSource source, sql::sourceOfTable(options));
    const Result<SourceUri> uri = parseSourceUri(source.uri);
    if (!uri.ok() || uri->kind != SourceKind::kFile || uri->format == RecordFormatKind::kLines
        || uri->path == "-")
        return notInferred(kNoFile);
    if (uri->isColumnar()) return declared.empty() ? inspectParquet(source.uri) : InspectedTable{};
    FS_TRY(const Dialect dialect, sql::dialectOfWords(source.options));
    FS_TRY(const auto pieces, piecesOfFiles(uri->path, dialect.encoding,
                                            declared.empty() ? kInferenceBytes : kDetectionBytes,
                                            uri->format == RecordFormatKind::kJson));
    std::vector<std::string> names(declared.size());
    std::ranges::transform(declared, names.begin(), &sql::Field::name);
    const bool debezium = options["envelope"] == "debezium" || options["format"] == "debezium-json";
    sql::TableSample sample = uri->format == RecordFormatKind::kCsv
                                  ? sql::sampleCsv(pieces, dialect, names)
                                  : sql::sampleJson(pieces, debezium);
    sample.layout.isDecimalGiven = options.contains("decimal");
    InspectedTable table;
    // A time format would replace the units of Debezium's times.
    if (!debezium) table.forms = sql::detectTableForms(sample, declared, dialect);
    if (!declared.empty()) return table;
    if (sample.columns.empty()) return notInferred(uri->path + " is missing or has no rows");
    std::vector<std::string> words = source.options;
    words.insert(words.end(), table.forms.words.begin(), table.forms.words.end());
    FS_TRY(const Dialect detected, sql::dialectOfWords(words));
    FS_TRY(table.inferred, sql::inferColumns(sample, detected));
    return table;
}

}  // namespace

Result<InspectedTable> inferTable(sql::Options options)
{
    return inspectFiles(std::move(options), {});
}

InspectedTable inspectTable(const sql::SourceTable& table)
{
    sql::Fields columns = table.columns;
    // A query that reads no column still has to know whether there are empty rows.
    if (columns.empty()) columns.push_back({"", {sql::TypeKind::kText}});
    Result<InspectedTable> found = inspectFiles(table.options, columns);
    return found.ok() ? std::move(found).value() : InspectedTable{};
}

InspectedTable inspectLookup(const sql::LookupStep& lookup)
{
    Result<InspectedTable> found = inspectFiles(lookup.options, lookup.columns);
    return found.ok() ? std::move(found).value() : InspectedTable{};
}

void usePlainTypes(InspectedTable& table)
{
    for (sql::Field& column : table.inferred.columns) {
        const auto plain = table.inferred.plainTypes.find(column.name);
        if (plain == table.inferred.plainTypes.end() || plain->second == column.type) continue;
        table.inferred.doubts[column.name] =
            "is read and compared as " + sql::typeText(plain->second) + " instead of "
            + sql::typeText(column.type)
            + ", because the query needs that: declare the columns to choose";
        column.type = plain->second;
    }
}

// The compiler knows which words are reserved.
std::string writtenName(const std::string& name)
{
    const auto isPlain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
    const bool plain =
        std::ranges::all_of(name, isPlain)
        && sql::compileSql("CREATE TABLE t (" + name + " TEXT) WITH (uri = 'csv:t'); SELECT " + name
                           + " FROM t")
               .ok();
    return plain ? name : inQuotes(name, '"');
}

std::string writtenColumn(const sql::Field& column)
{
    const bool hasCapitals = lowerCase(column.name) != column.name;
    std::string text = hasCapitals ? inQuotes(column.name, '"') : writtenName(column.name);
    const std::string type = ' ' + sql::typeText(column.type);
    const char* copied = type.data();
    for (const std::string_view word : sql::wordsOfSql(type)) {
        text.append(copied, word.end());
        copied = word.end();
        if (word == "TIMESTAMP" && !std::string_view(copied).starts_with(" WITH")) text += "TZ";
    }
    return text;
}

std::vector<std::string> notesOnTable(const sql::SourceTable& table, const InspectedTable& found)
{
    std::vector<std::string> notes;
    const std::string where = "table " + printable(table.name) + ": ";
    std::string text = catalogColumnsOf(table);
    for (const sql::Field& column : found.inferred.columns)
        text.append(text.empty() ? "" : ", ").append(writtenColumn(column));
    if (!text.empty())
        notes.push_back(
            printable("inferred CREATE TABLE " + writtenName(table.name) + " (" + text + ")"));
    text.clear();
    for (const std::string& finding : found.forms.findings)
        text.append(text.empty() ? "detected " : "; ").append(finding);
    if (!text.empty()) notes.push_back(where + printable(text));
    for (const std::string& doubt : found.forms.doubts)
        notes.push_back(where + doubt);
    for (const sql::Field& column : table.columns)
        if (const auto doubt = found.inferred.doubts.find(column.name);
            doubt != found.inferred.doubts.end())
            notes.push_back(where + "column " + printable(column.name) + " " + doubt->second);
    return notes;
}

std::vector<std::string> notesOnLookup(const sql::LookupStep& lookup)
{
    std::vector<std::string> notes = inspectLookup(lookup).forms.doubts;
    for (std::string& note : notes)
        note.insert(0, "table " + printable(lookup.table) + ": ");
    return notes;
}

}  // namespace foreshard
