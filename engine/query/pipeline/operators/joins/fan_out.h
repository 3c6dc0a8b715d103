#pragma once
// Names the keys that stand out, for the status.
#include "engine/query/pipeline/operators/stage_operator.h"

namespace foreshard::sql {

// The key's values, separated by commas and shortened.
Bytes keyTextOf(const RowBatch& rows, const ColumnList& key, std::size_t row);

// Notes the input row of a join that has caused the most rows of `work.out` from `firstRow` on.
void noteFanOut(const Stage& stage, std::span<const RowBatch> sides, std::size_t firstRow,
                StageWork& work);

}  // namespace foreshard::sql
