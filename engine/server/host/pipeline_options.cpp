#include "engine/server/host/pipeline_options.h"

#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/job/job.h"
#include "engine/common/wire/codec.h"
#include "engine/connectors/format/field_values.h"
#include "engine/query/lookup/lookup_tables.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/query/pipeline/table/plan_schema.h"
#include "engine/query/pipeline/table/stored_plan.h"
#include "engine/query/pipeline/table/table_options.h"
#include "engine/server/sql/database_tables.h"
#include "engine/server/sql/flag_query.h"

#include <algorithm>
#include <fstream>
#include <utility>

namespace foreshard {
namespace {

Status checkFlagsBesideSql(const RunWords& words)
{
    // `work` adds a cost to each row, and leaves the results unchanged.
    const bool addsWork = words.operators.size() == 1 && words.operators[0].starts_with("work?");
    const struct {
        bool absent;
        std::string flag;
        const char* instead;
    } flags[] = {
        {words.scenario.empty(), "scenario", "CREATE TABLE"},
        {words.source.empty() && words.moreSources.empty(), "source", "CREATE TABLE"},
        {words.key.empty(), "key", "GROUP BY"},
        {words.time.empty(), "time", "WATERMARK FOR"},
        {words.type.empty(), "type", "a column"},
        {words.value.empty(), "value", "SELECT"},
        {words.aggregates.empty(), "agg", "SELECT"},
        {words.lets.empty(), "let", "SELECT"},
        {words.operators.empty() || addsWork, "operator", "SELECT"},
        {words.where.empty(), "where", "WHERE"},
        {words.unnest.empty(), "unnest", "UNNEST"},
        {words.pattern.empty(), "pattern", "a table option"},
        {words.envelope.empty(), "envelope", "a table option"},
        {words.sourceOptions.empty(), "set", "a table option"},
        {words.dialect.empty(), words.dialect.empty() ? "" : splitName(words.dialect[0]).first,
         "a table option"},
    };
    for (const auto& [absent, flag, instead] : flags)
        if (!absent)
            return Error{
                Errc::kInvalid,
                "--" + flag
                    + " conflicts with SQL: the statements define the job: remove the flag, and "
                      "use "
                    + instead};
    return {};
}

Result<sql::Plan> planToResume(const RunWords& words)
{
    if (!words.storedPlan.empty()) return sql::decodePlan(words.storedPlan);
    if (words.data.empty()) return Error{Errc::kNotFound, "the job is new"};
    FS_TRY(const Bytes bytes, PosixDisk().readWhole(DataDirectory(words.data).schema()));
    FS_TRY(const StreamSchema schema, decodeSchema(bytes));
    FS_TRY(const JobDescription job, describeJob(schema));
    return sql::decodePlan(job.storedPlan);
}

Result<SqlJob> compileStatements(const RunWords& words)
{
    FS_TRY_STATUS(checkFlagsBesideSql(words));
    FS_TRY(const std::string text, sqlTextOf(words));
    SqlJobOptions options{.origin = words.sqlFile.empty() ? "SQL" : words.sqlFile,
                          .folder = words.sqlFolder,
                          .keepsEventTime = words.keepsEventTime};
    FS_TRY(const RowLimit rejects, parseRowLimit("--max-rejects", words.maxRejects));
    options.allowsRejects = rejects.most > 0 && words.storedPlan.empty();
    const Result<sql::Plan> resumed = planToResume(words);
    if (resumed.ok()) options.previous = &*resumed;
    if (!words.rereadsCatalog) options.stored = options.previous;
    sql::Plan previous;
    if (words.storedPlan.empty() && !words.previousPlan.empty()) {
        FS_TRY(previous, sql::decodePlan(words.previousPlan));
        options.previous = &previous;
    }
    sql::Plan edited;
    if (!words.editedPlan.empty()) {
        FS_TRY(edited, sql::decodePlan(words.editedPlan));
        // A deployment reads the columns of database tables again.
        for (sql::SourceTable& table : edited.sources)
            table.options.clear();
        options.stored = &edited;
    }
    return compileSqlJob(text, options);
}

Result<SqlJob> compileFlags(RunWords words)
{
    const std::vector<std::string> unnest = std::exchange(words.unnest, {});
    const std::string envelope = std::exchange(words.envelope, {});
    FS_TRY(StreamSchema flags, streamSchema(words));
    flags.source = splitName(words.source).second;
    FS_TRY(const std::string text, queryOfFlags(flags, unnest, envelope));
    Result<SqlJob> job = compileFlagsAsSql(text, words.keepsEventTime);
    if (job.ok()) return job;
    // A position in SQL that the user has not written would not help.
    return job.error().withoutPosition().during(
        std::string(unnest.empty() ? "--envelope" : "--unnest") + " runs the flags as SQL");
}

}  // namespace

Result<std::string> sqlTextOf(const RunWords& words)
{
    constexpr std::size_t kSqlBytesMax = 1U << 20U;
    if (!words.sql.empty()) return words.sql;
    std::ifstream file(words.sqlFile, std::ios::binary);
    std::string text(kSqlBytesMax + 1, '\0');
    file.read(text.data(), std::ssize(text));
    text.resize(static_cast<std::size_t>(file.gcount()));
    if (file.eof() && !text.empty()) return std::string(withoutByteOrderMark(text));
    const bool isStatement = words.sqlFile.find_first_of(";(") != std::string::npos;
    if (isStatement)
        return Error{Errc::kInvalid, "--sql takes the name of a file: pass SQL text with --query"};
    return Error{
        Errc::kInvalid,
        "--sql " + words.sqlFile
            + ": the file is missing, unreadable, empty or larger than 1 MiB: check its path"};
}

Result<SqlJob> pipelineOf(const RunWords& words)
{
    FS_TRY(SqlJob job, words.hasSql() ? compileStatements(words) : compileFlags(words));
    job.schema.recordBytesMax = words.recordMax;
    if (words.storedPlan.empty()) return job;
    FS_TRY(const sql::Plan stored, sql::decodePlan(words.storedPlan));
    const std::vector<NamedSource> unnamed(stored.sources.size());
    job.schema.operators = sql::schemaOfPlan(stored, unnamed, jobOf(job.schema)->idleMs).operators;
    return job;
}

Result<EngineHostOptions> pipelineOptions(RunWords words)
{
    FS_TRY(SqlJob job, pipelineOf(words));
    constexpr std::size_t kAllStagesShardsMax = 16'384;
    if (const auto most = kAllStagesShardsMax / job.plan.stages.size(); words.shards > most)
        return Error{Errc::kInvalid, "--shards is too large: it applies to each stage: use up to "
                                         + std::to_string(most)};
    words.source = job.sources.front();
    words.moreSources.assign(job.sources.begin() + 1, job.sources.end());
    std::erase(words.sinks, SinkUri{}.uri);
    words.sinks.insert(words.sinks.begin(), job.sinks.begin(), job.sinks.end());
    FS_TRY(EngineHostOptions options, engineOptions(words, job.schema));
    options.tableNotes = job.notes;
    options.sqlWarnings = job.warnings;
    options.edge.skipsBadChanges =
        words.onBadChange.empty() ? options.edge.rejectLimit.most > 0 : words.onBadChange == "skip";
    options.edge.idleMs.clear();
    for (const sql::SourceTable& table : job.plan.sources) {
        FS_TRY(options.edge.idleMs.emplace_back(), sql::idleOfTable(table.options));
    }
    // The engine runs the stored plan, which has neither passwords nor current addresses.
    std::map<std::string, sql::Options> tables;
    for (const sql::LookupStep* lookup : sql::lookupsOf(job.plan))
        tables[lookup->table] = lookup->options;
    options.edge.openLookup = [tables](sql::LookupStep step) {
        if (tables.contains(step.table)) step.options = tables.at(step.table);
        return sql::openLookup(step);
    };
    return options;
}

Result<std::vector<std::string>> sourceUrisOf(const RunWords& words)
{
    std::vector<std::string> sources = words.moreSources;
    sources.insert(sources.begin(), words.source);
    if (buildsPipeline(words)) {
        FS_TRY(const SqlJob job, pipelineOf(words));
        sources = job.sources;
    }
    for (std::string& source : sources)
        source = splitName(source).second;
    return sources;
}

Status probeLookups(const RunWords& words)
{
    if (!words.hasSql()) return {};
    FS_TRY(SqlJob job, pipelineOf(words));
    for (const sql::LookupStep* lookup : sql::lookupsOf(job.plan)) {
        Status read = sql::probeLookup(*lookup);
        if (!read.ok() && read.error().code != Errc::kUnavailable) return read;
    }
    return {};
}

}  // namespace foreshard
