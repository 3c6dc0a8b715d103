#pragma once
// A sink of the catalog with the option `rewrite` replaces the rows that an earlier job has written
// to its destination. The job's settings name the streams of such jobs, and its first worker
// continues as after reprocessing. Calls block.
#include "engine/server/catalog/job_definition.h"
#include "engine/server/partition/worker/worker_service.h"

namespace foreshard {

struct SinkRewrite {
    std::vector<std::uint64_t> streams = {};  // empty: no job has written the destination
    std::vector<std::string> notes = {};      // what is deleted
};

// Fails if an earlier job's rows may not be replaced. `roster` and `options` are the new job's.
Result<SinkRewrite> planSinkRewrite(const catalog::JobDefinition& definition, const Roster& roster,
                                    const EngineHostOptions& options);
// Before a worker empties the sinks. May be repeated.
Status beginSinkRewrite(const WorkerPort& port, const StreamSchema& schema);

}  // namespace foreshard
