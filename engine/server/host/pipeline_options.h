#pragma once
// The options of a run that is a pipeline: --sql, --query, --unnest or --envelope.
#include "engine/server/host/run_options.h"
#include "engine/server/sql/sql_job.h"

namespace foreshard {

inline bool buildsPipeline(const RunWords& words)
{
    return words.hasSql() || !words.unnest.empty() || !words.envelope.empty();
}

// The text of --query, or else of the --sql file, which may be a pipe. REQUIRES: words.hasSql().
Result<std::string> sqlTextOf(const RunWords& words);

// kInvalid also for a flag that conflicts with SQL. REQUIRES: buildsPipeline().
Result<SqlJob> pipelineOf(const RunWords& words);
Result<EngineHostOptions> pipelineOptions(RunWords words);

// Of any kind of job, as they were written. Opens nothing.
Result<std::vector<std::string>> sourceUrisOf(const RunWords& words);

// Reads each lookup table once. A server that does not answer is no error: the job waits for it.
Status probeLookups(const RunWords& words);

}  // namespace foreshard
