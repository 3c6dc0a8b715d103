#pragma once
// Computes the rows that a changing output had when its job was saved, also for an INSERT, which
// stores none (docs/internals/savepoints.md). Blocks, and needs memory for all rows.
#include "engine/job/generation/saved_partition.h"
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/row_batch.h"

namespace foreshard::sql {

bool usesOnlyItsInput(const Step& step);
bool canReadSavedRows(const Plan& plan, const Stage& stage);

// Of all partitions together. The texts of a batch live during the call. kBusy: the job was saved
// during a large output. REQUIRES: canReadSavedRows().
Status readSavedRows(const CompiledJob& job, const Plan& plan, std::size_t stageIndex,
                     std::span<const SavedPartition> partitions,
                     const std::function<Status(RowBatch&)>& take);

}  // namespace foreshard::sql
