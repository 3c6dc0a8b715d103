#pragma once
// Every commit of a consistent output, and its view after every crash, must equal the reference on
// a prefix of the input that ends between two transactions.
#include "engine/query/pipeline/plan.h"
#include "engine/simulation/checkers/stage_checker.h"

namespace foreshard::sim {

// Of the plan's first output, from a replay.
struct OutputChanges {
    std::map<ShardId, std::map<FrameNo, std::uint64_t>> digests;  // see digestOfRow()
};

// Adds the first view to the ledger, if the directory has one that can be read.
void noteView(StageLedger& ledger, const CompiledJob& job, Disk& disk, const DataDirectory& data);

void checkPrefixes(const StageEvidence& run, const sql::Plan& plan, const OutputChanges& changes,
                   Violations& violations);

}  // namespace foreshard::sim
