#include "app/console/workbench/table_shape.h"

#include "app/console/workbench/catalog_store.h"
#include "app/links/stream_preview.h"
#include "engine/common/model/job/job.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/connectors/source/files/file_names.h"
#include "engine/query/pipeline/table/table_options.h"
#include "engine/server/sql/column_inference.h"

#include <QDirIterator>
#include <QRegularExpression>

namespace foreshard {
namespace {

sql::Options optionMapOf(const ListedTable& table)
{
    return {table.options.begin(), table.options.end()};
}

// An id or a phone number can be as large as a Unix time, so the name has to agree.
bool holdsUnixTimes(const sql::Field& field, const std::vector<std::string>& values)
{
    static const QRegularExpression kTimeName(QStringLiteral(
        "(?i:time|date|stamp|epoch|created|when|(^|_)(t|ts|at|ms)($|_))|(At|Ts|Ms)$"));
    return field.type.isNumber() && QString::fromStdString(field.name).contains(kTimeName)
           && 2 * std::ranges::count_if(values, looksLikeATime) > std::ssize(values);
}

void takeColumns(const sql::InferredColumns& inferred, const sql::TableSample& sample,
                 TableShape& shape)
{
    shape.fields = inferred.columns;
    std::erase_if(shape.fields, [](const sql::Field& field) { return field.name.empty(); });
    for (const auto& [column, doubt] : inferred.doubts)
        shape.doubts.emplace_back("column ").append(column).append(" ") += doubt;
    if (shape.isChangelog) return;
    for (const sql::Field& field : shape.fields) {
        const auto seen = std::ranges::find(sample.columns, field.name, &sql::SampledColumn::name);
        if (field.type.kind == sql::TypeKind::kTimestamp || field.type.kind == sql::TypeKind::kDate
            || (seen != sample.columns.end() && holdsUnixTimes(field, seen->values)))
            shape.times.push_back(field.name);
    }
}

// A table with declared columns is sampled less, and has no words for NULL.
void keepDetectedForms(const DetectedForms& forms, TableShape& shape)
{
    shape.doubts = forms.doubts;
    const auto isNullWord = [](const std::string& word) { return word.starts_with("null="); };
    shape.declaresFields = std::ranges::count_if(forms.words, isNullWord) <= 1;
    if (!shape.declaresFields) return;
    for (const std::string& word : forms.words)
        if (isNullWord(word) || word.starts_with("decimal=") || word.starts_with("thousands="))
            shape.table.options.push_back(splitName(word));
}

Result<TableShape> inferShape(TableShape shape, const sql::TableSample& firstRows)
{
    FS_TRY(const InspectedTable found, inferTable(optionMapOf(shape.table)));
    keepDetectedForms(found.forms, shape);
    takeColumns(found.inferred, firstRows, shape);
    return shape;
}

Result<TableShape> shapeOfParquet(const std::string& path)
{
    TableShape shape;
    shape.table.options.emplace_back("uri", "parquet:" + path);
    return inferShape(shape, {});
}

// Looks inside the envelopes of Debezium and Kafka Connect.
sql::TableSample sampleOfMessages(const Bytes& messages, bool& isChangelog)
{
    const sql::TextPiece pieces[] = {{messages}};
    const sql::TableSample outer = sql::sampleJson(pieces, false);
    const auto has = [&outer](const char* name) {
        return std::ranges::count(outer.columns, name, &sql::SampledColumn::name) > 0;
    };
    const bool hasSchema = has("schema") && has("payload");
    isChangelog = hasSchema ? messages.find(".Envelope\"") != Bytes::npos
                            : has("op") && has("after") && has("source");
    return hasSchema || isChangelog ? sql::sampleJson(pieces, true) : outer;
}

}  // namespace

Result<TableShape> shapeOfFiles(const std::string& path)
{
    const Result<SourceSample> first = testSource("lines:" + path);
    // Spark writes files such as _SUCCESS and _metadata beside its data.
    const bool hasData = first.ok() && !fileNameOf(first->file).starts_with('_');
    if (hasData ? fileStartsWith(QString::fromStdString(first->file), "PAR1")
                : QDirIterator(QString::fromStdString(path), {QStringLiteral("*.parquet")},
                               QDir::Files, QDirIterator::Subdirectories)
                      .hasNext())
        return shapeOfParquet(path);
    if (!first.ok()) return first.error();
    FS_TRY(const auto preview, previewStream(first->file.empty() ? path : first->file));
    TableShape shape;
    auto& options = shape.table.options;
    options.emplace_back("uri", preview.source.substr(0, preview.source.find(':') + 1) + path);
    for (const std::string& word : preview.dialect)
        options.push_back(splitName(word));
    sql::TableSample sample;
    for (std::size_t i = 0; i < preview.fields.size(); ++i) {
        sample.columns.push_back({preview.fields[i]});
        for (const std::vector<std::string>& row : preview.rows)
            sample.columns.back().values.push_back(row[i]);
    }
    if (preview.pattern.empty()) return inferShape(shape, sample);
    options.emplace_back("pattern", preview.pattern);
    for (const std::string& field : preview.fields)
        shape.fields.push_back({field, {sql::TypeKind::kText}});
    if (!preview.timeField.empty()) shape.times = {preview.timeField};
    return shape;
}

Result<TableShape> shapeOfMessages(const ListedTable& topic)
{
    TableShape shape{.table = topic, .isStream = true};
    FS_TRY(const NamedSource source, sql::sourceOfTable(optionMapOf(topic)));
    FS_TRY(const SourceSample messages, testSource(source.uri));
    sql::TableSample sample = sampleOfMessages(messages.rows, shape.isChangelog);
    if (shape.isChangelog) shape.table.options.emplace_back("envelope", "debezium");
    // The source has added these.
    std::erase_if(sample.columns, [](const sql::SampledColumn& column) {
        return column.name == "_timestamp" || column.name == "_key" || column.name == "_subject"
               || column.name == "_at";
    });
    FS_TRY(const Dialect dialect, sql::dialectOfWords({}));
    FS_TRY(const sql::InferredColumns inferred, sql::inferColumns(sample, dialect));
    takeColumns(inferred, sample, shape);
    if (shape.fields.empty() || (shape.fields.size() == 1 && shape.fields[0].name == "_value"))
        shape.doubts.emplace_back(
            messages.rows.empty()
                ? "there are no messages to infer columns from: add the columns yourself"
                : "the messages are not JSON objects: for Avro or Protobuf, add the server with "
                  "the option registry=URL");
    return shape;
}

}  // namespace foreshard
