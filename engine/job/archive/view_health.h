#pragma once
// What a reader of a data directory learns about a view's failed and skipped rows.
#include "engine/job/archive/results.h"

namespace foreshard {

class Archive;

// Adds the rows that the job has tolerated before the view's own operator. `stateOf` is called only
// for the stages whose nodes can have counted some.
Status countToleratedRows(const CompiledJob& job, const JobResult& view, const Archive& archive,
                          const CompiledJob::StateOfStage& stateOf, sql::OutputHealth& health);

// Fails with the row and the cause if the table is a view that is in error.
Status checkHealth(const ResultTable& table);

}  // namespace foreshard
