#pragma once
// What a rewritten sink needs of the job's earlier records.
#include "engine/connectors/drivers/sinks.h"
#include "engine/query/pipeline/operators/stage_operator.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/table/describe_job.h"

#include <algorithm>

namespace foreshard {

enum class SinkHistory : std::uint8_t {
    kNotNeeded,  // a table of results that the job has in its state
    kOptional,   // without them, the sink receives only new outputs
    kRequired    // the table of an INSERT whose rows the job does not keep
};

inline SinkHistory historyForSink(const StreamSchema& schema, const SinkUri& sink)
{
    if (!holdsResults(sink)) return SinkHistory::kOptional;
    const Result<JobDescription> job = describeJob(schema);
    if (!job.ok() || job->storedPlan.empty()) return SinkHistory::kNotNeeded;
    const Result<sql::Plan> plan = sql::decodePlan(job->storedPlan);
    const auto lacksItsRows = [&](const sql::Stage& stage) {
        if (!stage.output) return false;
        const sql::Output& output = plan->outputs[*stage.output];
        return output.name == sink.output && !output.materialized && !sql::storesItsRows(stage);
    };
    return !plan.ok() || std::ranges::any_of(plan->stages, lacksItsRows) ? SinkHistory::kRequired
                                                                         : SinkHistory::kNotNeeded;
}

inline Error lacksInsertHistory(const SinkUri& sink)
{
    return {Errc::kGap,
            "sink " + sink.uri
                + " cannot be rewritten: INSERT INTO keeps no rows, and not all input is retained"};
}

}  // namespace foreshard
