#pragma once
// Reads the rows that a stage has emitted and not retracted from its state. Blocks.
#include "engine/job/generation/saved_partition.h"
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/row_batch.h"

namespace foreshard::sql {

bool holdsItsRows(const Plan& plan, const Stage& stage);

// `state` is that of one shard of `saved`. The texts of a batch live during the call.
// REQUIRES: holdsItsRows().
Status readStageRows(const Plan& plan, const Stage& stage, const SavedPartition& saved,
                     KeyedState& state, const std::function<Status(const RowBatch&)>& take);

}  // namespace foreshard::sql
