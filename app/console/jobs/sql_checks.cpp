#include "app/console/jobs/sql_checks.h"

#include "app/console/jobs/sql_preview.h"
#include "app/links/stream_preview.h"
#include "app/sql/column_inference.h"
#include "engine/common/model/connectors/registry.h"
#include "engine/common/model/job.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/query/lookup/lookup_address.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/pipeline/table/sql_words.h"
#include "engine/query/pipeline/table/stored_plan.h"

#include <QFileInfo>

namespace foreshard {
namespace {

bool contactsServers(SqlJob& job)
{
    const auto isOnServer = [](const sql::LookupStep* lookup) {
        const auto address = sql::parseLookupAddress(lookup->options, lookup->table);
        return address.ok() && address->kind == sql::LookupAddress::Kind::kPostgres;
    };
    return std::ranges::count(job.sources, ConnectorLocation::kServer, locationOfUri) > 0
           || std::ranges::any_of(sql::lookupsOf(job.plan), isOnServer);
}

bool readsStandardInput(const std::string& source)
{
    const Result<SourceUri> uri = parseSourceUri(source);
    return uri.ok() && uri->path == "-";
}

std::string columnDeclarations(const sql::Fields& columns)
{
    std::string text;
    std::string time;
    for (const sql::Field& column : columns) {
        const std::string name = writtenName(column.name);
        text.append(text.empty() ? "    " : ",\n    ").append(name).append(" ") +=
            sql::typeText(column.type);
        if (time.empty() && column.type.kind == sql::TypeKind::kTimestamp) time = name;
    }
    if (time.empty()) return text;
    return text + ",\n    WATERMARK FOR " + time + " AS " + time + " - INTERVAL '5' SECOND";
}

}  // namespace

ui::SqlTrial trySqlJob(const std::string& text, bool readsServers)
{
    ui::SqlTrial trial;
    Result<SqlJob> job = compileSqlJob(text);
    if (!job.ok()) {
        const TextPosition at = job.error().position;
        const std::string problem = job.error().withoutPosition().message;
        trial.error = {problem.substr(0, problem.find('\n')), at.line, at.column};
        return trial;
    }
    if (std::ranges::any_of(job->sources, readsStandardInput)) {
        trial.error = {"a job cannot read standard input: choose a file or a named pipe"};
        return trial;
    }
    trial.plan = sql::explainPlan(sql::redactedPlan(job->plan));
    trial.usesServers = contactsServers(*job);
    if (trial.usesServers && !readsServers) return trial;
    if (const Status ran = previewSqlJob(*job, trial); !ran.ok())
        trial.problem = ran.error().message;
    return trial;
}

Result<std::string> tableStatementsOf(const std::string& path, bool withQuery)
{
    FS_TRY(const ui::StreamPreview preview, previewStream(path));
    sql::Options options{{"uri", preview.source}};
    std::ranges::transform(preview.dialect, std::inserter(options, options.end()), splitName);
    sql::Fields columns;
    if (preview.pattern.empty()) {
        FS_TRY(InspectedTable table, inferTable(options));
        columns = std::move(table.inferred.columns);
    } else {
        options["pattern"] = preview.pattern;
        for (const std::string& field : preview.fields)
            columns.push_back({field, {sql::TypeKind::kText}});
    }
    for (sql::Field& column : columns)
        if (column.name == preview.timeField && column.type.isText())
            column.type = {sql::TypeKind::kTimestamp};
    std::string written;
    for (const auto& [option, value] : options) {
        written.append(written.empty() ? "" : ", ") +=
            QByteArray::fromStdString(option).replace('-', '_').toStdString();
        written.append(" = ") += sql::quotedWord(value, '\'');
    }
    const QString stem = QFileInfo(QString::fromStdString(path)).baseName();
    const std::string name = writtenName(stem.isEmpty() ? "input" : stem.toStdString());
    return "CREATE TABLE " + name + " (\n" + columnDeclarations(columns) + "\n) WITH (" + written
           + ");\n\n" + (withQuery ? "SELECT * FROM " + name + ";\n" : "");
}

QStringList sqlCompletionsOf(const std::string& text)
{
    static const auto kBuiltInWords = std::ssize(sql::completionWords({}));
    QStringList words;
    for (const std::string& word : sql::completionWords(text))
        words << QString::fromStdString(word);
    return words.mid(kBuiltInWords) + words.first(kBuiltInWords);
}

}  // namespace foreshard
