#pragma once
// The CompiledJob of a SQL plan. Stage 0 only logs the source records.
#include "engine/query/compiled/compiled_job.h"
#include "engine/query/pipeline/plan.h"

namespace foreshard {

// `frameOutputBytes`: see compileJob().
Result<std::unique_ptr<CompiledJob>> makeSqlJob(sql::Plan plan, std::size_t frameOutputBytes = 0);

}  // namespace foreshard
