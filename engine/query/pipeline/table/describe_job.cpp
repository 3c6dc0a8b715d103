#include "engine/query/pipeline/table/describe_job.h"

#include "engine/connectors/format/database_changes.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/stage_snapshots.h"
#include "engine/query/pipeline/steps/source_rows.h"
#include "engine/query/pipeline/table/output_rows.h"
#include "engine/query/pipeline/table/sql_lines.h"
#include "engine/query/pipeline/table/table_options.h"

namespace foreshard {

Result<JobDescription> describeJob(const StreamSchema& schema)
{
    FS_TRY(const auto plan, sql::planOf(schema));
    if (plan) {
        JobDescription job = describeJob(*plan);
        job.storedPlan = schema.operators.front().code;  // may have an older version
        return job;
    }
    const Result<Job> flags = jobOf(schema);
    return describeJob(flags.ok() ? *flags : Job{});
}

JobDescription describeJob(const Job& flags)
{
    JobDescription job;
    job.traits = traitsOfStages(0);
    job.operators = flags.operators;
    job.mergesKeys = flags.mergesKeys();
    job.keepsFinalRows = flags.reachMs() != 0;
    return job;
}

JobDescription describeJob(const sql::Plan& plan)
{
    JobDescription job;
    job.traits = traitsOfStages(plan.stages.size());
    job.query = plan.text;
    job.storedPlan = sql::encodePlan(plan);
    job.stages = sql::stageSnapshots(plan);
    sql::locateStages(plan.text, job.stages);
    job.functions = sql::locateFunctionCalls(plan.text);
    job.keepsFinalRows = true;
    for (const sql::Output& output : plan.outputs) {
        const Result<std::string> sink = sql::sinkOfTable(output.options, output.name);
        job.outputs.push_back(
            {output.name, output.materialized, sql::goesToSink(output), sink.ok() ? *sink : ""});
    }
    for (const sql::SourceTable& table : plan.sources) {
        if (table.envelope == sql::Envelope::kDebezium && !table.rules)
            job.warnings.push_back(
                "table " + table.name
                + " rejects truncations and unchanged TOAST values: release 0.3.0 planned this "
                  "job: run it once with --reprocess "
                  "(replaces the sinks' rows)");
        if (table.envelope != sql::Envelope::kDebezium || !table.primaryKey.empty()) continue;
        if (readsDatabaseLog(table.options)) continue;  // its source checks the replica identity
        job.warnings.push_back(
            "table " + table.name
            + " has no PRIMARY KEY: results are correct only if the stream has every insert and "
              "complete `before` rows: otherwise declare a PRIMARY KEY in SQL");
    }
    return job;
}

Result<RejectExplainer> rejectExplainerOf(const StreamSchema& schema)
{
    FS_TRY(const auto plan, sql::planOf(schema));
    if (!plan)
        return RejectExplainer(
            [](const RecordView& /*rejected*/, BytesView /*header*/) { return std::string(); });
    FS_TRY(const sql::SourceRows tables, sql::SourceRows::make(*plan, schema));
    return RejectExplainer([tables](const RecordView& rejected, BytesView header) {
        return tables.explain(rejected, header);
    });
}

std::vector<std::string> changedJobSettings(const StreamSchema& stored, const StreamSchema& wanted)
{
    const auto before = sql::planOf(stored);
    const auto now = sql::planOf(wanted);
    std::vector<std::string> notes;
    if (!before.ok() || !now.ok() || !*before || !*now) return notes;
    if ((*before)->dialect != (*now)->dialect) notes.emplace_back("the dialect changes");
    if ((*before)->onError != (*now)->onError)
        notes.emplace_back("on_error or max-rejects changes which errors the job tolerates");
    return notes;
}

}  // namespace foreshard
