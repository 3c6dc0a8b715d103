#pragma once
// A row that is not among its key's first rows within one batch cannot enter a top-N, so it is
// dropped before it is logged and sent to that stage.
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/row_batch.h"

namespace foreshard::sql {

// `rows` are on their way into `stage`, after the steps of `input`. Does nothing unless the stage
// is a top-N by row number without retractions or windows.
void keepTopCandidates(const Stage& stage, const StageInput& input, RowBatch& rows);

// The stage that gets all rows of Plan::stages[from], unchanged and as its only input; or null.
const Stage* soleConsumer(const Plan& plan, std::size_t from);

}  // namespace foreshard::sql
