#pragma once
// The CompiledJob of a job defined by flags. Its operators all run in stage 0, on source records.
#include "engine/query/compiled/compiled_job.h"

namespace foreshard {

// kInvalid: see makeOperator().
Result<std::unique_ptr<CompiledJob>> makeFlagJob(const StreamSchema& schema);

}  // namespace foreshard
