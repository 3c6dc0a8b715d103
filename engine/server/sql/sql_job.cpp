#include "engine/server/sql/sql_job.h"

#include "engine/common/env/real/environment.h"
#include "engine/common/model/connectors/registry.h"
#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_rules.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/connectors/format/csv/dialect.h"
#include "engine/job/directory/format_detection.h"
#include "engine/query/lookup/lookup_tables.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/query/pipeline/table/output_rows.h"
#include "engine/query/pipeline/table/plan_schema.h"
#include "engine/query/pipeline/table/stored_plan.h"
#include "engine/query/pipeline/table/table_options.h"
#include "engine/server/sql/column_inference.h"
#include "engine/server/sql/database_tables.h"
#include "engine/server/sql/tolerated_types.h"

namespace foreshard {
namespace {

Status expandVariables(std::string& value)
{
    for (std::size_t at = value.find("${"); value.find('}', at) != std::string::npos;) {
        const std::string name = value.substr(at + 2, value.find('}', at) - at - 2);
        const std::string_view content = environmentValue(name.c_str());
        if (content.empty())
            return Error{Errc::kInvalid, "the environment variable " + printable(name)
                                             + " is not set: export it for this command, and "
                                               "before starting the job or its cluster"};
        value.replace(at, name.size() + 3, content);
        at = value.find("${", at + content.size());
    }
    return {};
}

// Where the option's value names a file; npos if it does not.
std::size_t pathStart(const std::string& name, const std::string& value)
{
    if (value.starts_with("s3://")) return std::string::npos;
    if (name == "path" || name == "settings") return 0;
    if (name == "uri" && locationOfUri(value) == ConnectorLocation::kPath)
        return value.find(':') + 1;
    return std::string::npos;
}

Result<sql::Options> resolvedOptions(sql::Options options, const std::string& folder)
{
    for (auto& [name, value] : options) {
        FS_TRY_STATUS(expandVariables(value));
        constexpr BytesView kFileScheme = "file://";
        if (name == "path" && value.starts_with(kFileScheme)) value.erase(0, kFileScheme.size());
        const std::size_t at = pathStart(name, value);
        if (!folder.empty() && at < value.size() && value[at] != '/' && value.substr(at) != "-")
            value.insert(at, folder + '/');
    }
    return options;
}

Status checkTableOptions(const sql::Options& options, sql::TableUse use)
{
    if (use == sql::TableUse::kLookup) return sql::checkLookupOptions(options);
    if (use == sql::TableUse::kSink) {
        FS_TRY(const std::string sink, sql::sinkOfTable(options));
        FS_TRY_STATUS(resolveSinkUri(sink));
        return {};
    }
    StreamSchema schema;
    FS_TRY(schema.sources.emplace_back(), sql::sourceOfTable(options));
    const std::string& text = schema.sources.front().uri;
    FS_TRY_STATUS(checkSourceOptions(text));
    FS_TRY(const SourceUri uri, parseSourceUri(text));
    FS_TRY(const Dialect dialect, dialectOf(schema));
    return checkDialect(dialect, uri.format);
}

// By the tables' resolved options.
using InferredTables = std::map<sql::Options, InspectedTable>;

// A query often fails because one value has made a column TEXT.
Error withInferenceDoubts(Error error, const InferredTables& inferred)
{
    for (const auto& [options, table] : inferred)
        for (const auto& [column, doubt] : table.inferred.doubts)
            error = error.withSuffix("; the inferred column " + printable(column) + " " + doubt);
    return error;
}

// A query may parse a written date itself, or treat a nested value as JSON.
Result<sql::Plan> compileWithPlainTypes(const std::string& text, sql::CompileOptions compile,
                                        const std::string& folder, InferredTables& inferred)
{
    compile.inferColumns =
        [&, infer = compile.inferColumns](const sql::Options& written) -> Result<sql::Fields> {
        FS_TRY_STATUS(infer(written));
        FS_TRY(const sql::Options options, resolvedOptions(written, folder));
        usePlainTypes(inferred[options]);
        return inferred[options].inferred.columns;
    };
    return sql::compileSql(text, compile);
}

// Some operations exist only for intervals without months.
Result<sql::Plan> compileWithFixedIntervals(const std::string& text, sql::CompileOptions compile,
                                            const Error& cause, std::vector<std::string>& warnings)
{
    compile.hasFixedIntervals = true;
    FS_TRY(sql::Plan plan, sql::compileSql(text, compile));
    warnings.push_back(
        "the database's intervals are read with months of a fixed length, because the query needs "
        "that: "
        + cause.message);
    return plan;
}

bool hasPlainTypes(const InferredTables::value_type& table)
{
    return !table.second.inferred.plainTypes.empty();
}

Result<SqlJob> jobOfPlan(sql::Plan plan, const InferredTables& inferred,
                         const std::vector<sql::DataType>& orderedEnums)
{
    SqlJob job;
    std::vector<NamedSource> sources;
    std::int64_t idleMs = 0;
    for (sql::SourceTable& table : plan.sources) {
        FS_TRY(sources.emplace_back(), sql::sourceOfTable(table.options));
        FS_TRY(const SourceUri uri, parseSourceUri(sources.back().uri));
        table.readsConnectJson =
            !uri.isColumnar()
            && (uri.format == RecordFormatKind::kJsonl || uri.format == RecordFormatKind::kJson);
        const InspectedTable found =
            table.isInferred ? inferred.at(table.options) : inspectTable(table);
        for (const std::string& word : found.forms.words)
            sources.back().options.push_back(std::string(kDetectedPrefix) + word);
        std::ranges::move(notesOnTable(table, found), std::back_inserter(job.notes));
        job.sources.push_back(withUsedColumns(
            sources.back().uri, withToleratedTypes(table, plan.dialect, orderedEnums)));
        sources.back().uri = withoutSecrets(job.sources.back());
        FS_TRY(const std::int64_t ownIdleMs, sql::idleOfTable(table.options));
        idleMs = std::max(idleMs, ownIdleMs);
    }
    if (sources.empty()) return Error{Errc::kInvalid, "the job reads no table: add a FROM clause"};
    for (const sql::LookupStep* const lookup : sql::lookupsOf(plan))
        std::ranges::move(notesOnLookup(*lookup), std::back_inserter(job.notes));
    for (const sql::Output& output : plan.outputs) {
        if (output.materialized || !sql::goesToSink(output)) continue;
        FS_TRY(std::string sink, sql::sinkOfTable(output.options, output.name));
        if (output.name.find_first_of("?&") != std::string::npos)
            return Error{Errc::kInvalid, "the name of a sink table contains ? or &: rename it"};
        sink += sink.find('?') == std::string::npos ? "?view=" : "&view=";
        job.sinks.push_back(sink + output.name);
    }
    job.schema = sql::schemaOfPlan(sql::redactedPlan(plan), std::move(sources), idleMs);
    FS_TRY_STATUS(jobOf(job.schema));
    FS_TRY_STATUS(describeJob(job.schema));
    job.plan = std::move(plan);
    return job;
}

// 0: unknown.
std::uint64_t bytesOfTable(const sql::Options& options)
{
    const Result<NamedSource> source = sql::sourceOfTable(options);
    const Result<SourceUri> uri = source.ok() ? parseSourceUri(source->uri) : source.error();
    if (!uri.ok()) return 0;
    if (uri->kind != SourceKind::kFile) return bytesOnServer(source->uri);
    return uri->path != "-" && !uri->path.starts_with("s3://") ? bytesOfFiles(uri->path) : 0;
}

// With its catalog columns, a job also starts while its database is down.
bool dependsOnStoredPlan(const sql::Plan& stored)
{
    const auto hasColumns = [](const auto& table) { return !catalogColumnsOf(table).empty(); };
    return std::ranges::any_of(stored.sources, hasColumns) || callsFlagSums(stored);
}

Result<SqlJob> compileWithTables(const std::string& text, const sql::CompileOptions& settings,
                                 const std::string& folder, const sql::Plan* stored,
                                 const TablePermit& permit)
{
    sql::CompileOptions compile = settings;
    // Release 0.4.0 accepted the SQL that `explain` shows for flags.
    if (stored != nullptr && callsFlagSums(*stored)) compile.allowsFlagSums = true;
    compile.checkTable = [&folder](const sql::Options& written, sql::TableUse use) -> Status {
        FS_TRY(const sql::Options options, resolvedOptions(written, folder));
        return checkTableOptions(options, use);
    };
    InferredTables inferred;
    compile.inferColumns = [&](const sql::Options& written) -> Result<sql::Fields> {
        FS_TRY(const sql::Options options, resolvedOptions(written, folder));
        if (permit) FS_TRY_STATUS(permit(options));
        if (!inferred.contains(options)) {
            FS_TRY(inferred[options], inferTable(options));
        }
        return inferred[options].inferred.columns;
    };
    compile.describeTable = [&](const std::string& name,
                                const sql::Options& written) -> Result<std::string> {
        FS_TRY(const sql::Options options, resolvedOptions(written, folder));
        if (permit) FS_TRY_STATUS(permit(options));
        return describeDatabaseTable(name, options, stored);
    };
    std::vector<std::string> warnings;
    std::vector<sql::DataType> orderedEnums;
    compile.noteOrderedEnum = [&](sql::DataType type) { orderedEnums.push_back(type); };
    Result<sql::Plan> compiled = sql::compileSql(text, compile);
    if (!compiled.ok()) {
        const Error error = withInferenceDoubts(compiled.error(), inferred);
        if (std::ranges::any_of(inferred, hasPlainTypes))
            compiled = compileWithPlainTypes(text, compile, folder, inferred);
        if (!compiled.ok() && error.code != Errc::kUnavailable)
            compiled = compileWithFixedIntervals(text, compile, error, warnings);
        if (!compiled.ok()) compiled = error;
    }
    if (stored != nullptr && !(compiled.ok() && sql::isSameQuery(*stored, *compiled)))
        return compileWithTables(text, settings, folder, nullptr, permit);
    if (!compiled.ok()) return compiled.error();
    sql::Plan plan = std::move(compiled).value();
    for (sql::Options* options : sql::tableOptionsOf(plan)) {
        FS_TRY(*options, resolvedOptions(*options, folder));
    }
    Result<SqlJob> job = jobOfPlan(std::move(plan), inferred, orderedEnums);
    if (!job.ok()) return job.error().withPosition({}, settings.origin + ": ");
    job->warnings = std::move(warnings);
    return job;
}

}  // namespace

Result<SqlJob> compileSqlJob(const std::string& text, const SqlJobOptions& given)
{
    const sql::Plan* const stored = given.stored;
    const TablePermit& permit = given.permit;
    sql::CompileOptions options{.origin = given.origin, .keepsEventTime = given.keepsEventTime};
    if (given.previous != nullptr) options.inherited = sql::inheritedFrom(*given.previous);
    if (given.allowsRejects && options.inherited.onError == sql::OnError::kFail)
        options.inherited.onError = sql::OnError::kSkipRejected;
    // An edit keeps a stage only if the new plan has it too.
    options.keepsWrittenPlan =
        stored != nullptr && !sql::isOptimized(*stored)
        && std::ranges::count_if(stored->stages, [](const auto& one) { return !one.shuffle; }) > 1;
    options.measureTable = [&](const sql::SourceTable& table) -> std::uint64_t {
        if (stored != nullptr) {
            const auto known =
                std::ranges::find(stored->sources, table.name, &sql::SourceTable::name);
            if (known != stored->sources.end()) return known->bytes;
        }
        const Result<sql::Options> resolved = resolvedOptions(table.options, given.folder);
        return resolved.ok() && (!permit || permit(*resolved).ok()) ? bytesOfTable(*resolved) : 0;
    };
    const bool needsStored = stored != nullptr && dependsOnStoredPlan(*stored);
    FS_TRY(SqlJob job,
           compileWithTables(text, options, given.folder, needsStored ? stored : nullptr, permit));
    if (given.previous != nullptr && !sql::isSameQuery(*given.previous, job.plan))
        std::ranges::move(notesOnInheritance(job.plan), std::back_inserter(job.warnings));
    return job;
}

std::vector<std::string> notesOnInheritance(const sql::Plan& plan)
{
    std::vector<std::string> notes;
    if (plan.dialect != sql::InheritedSettings().dialect && !sql::hasSetting(plan.text, "dialect"))
        notes.emplace_back(
            "the job keeps Flink's dialect, although new jobs have PostgreSQL's: begin its SQL "
            "with SET dialect = 'flink', or with SET dialect = 'postgresql' to change it");
    if (!plan.failsOnErrors() && !sql::hasSetting(plan.text, "on_error"))
        notes.emplace_back(
            "the job still skips rejected rows and failed values, which put the outputs of new "
            "jobs in error: begin its SQL with SET on_error = 'skip', or with SET on_error = "
            "'fail' to change that");
    return notes;
}

Result<SqlJob> compileFlagsAsSql(const std::string& text, bool keepsEventTime)
{
    return compileWithTables(text, {.keepsEventTime = keepsEventTime, .allowsFlagSums = true}, {},
                             nullptr, {});
}

bool callsFlagSums(const sql::Plan& plan)
{
    return plan.text.find("\"$sum\"") != std::string::npos
           || plan.text.find("\"$avg\"") != std::string::npos;
}

}  // namespace foreshard
