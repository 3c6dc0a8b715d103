#pragma once
// Invariant I11, at the end of a pipeline's run. The delivered frames are applied once more,
// without faults. Every output and checkpoint must equal that replay's. Every row that a stage
// emits must reach each consumer once, in order for its key, and not after its watermark. Views and
// sinks must end with the rows of the stream's reference.
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"
#include "engine/query/compiled/compiled_job.h"
#include "engine/simulation/checkers/stage_ledger.h"
#include "engine/simulation/checkers/violations.h"
#include "engine/simulation/random_stream.h"

namespace foreshard::sim {

struct StageEvidence {
    const StageLedger& ledger;
    const CompiledJob& job;
    const RandomStream& stream;
    bool hasSink = false;
};

void checkStages(const StageEvidence& run, Disk& disk, const DataDirectory& data,
                 Violations& violations);

}  // namespace foreshard::sim
