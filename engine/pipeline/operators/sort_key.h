#pragma once
// Sort keys: bytes that compare as their rows do. No sort key is a prefix of another.
#include "engine/pipeline/plan.h"
#include "engine/pipeline/row_batch.h"

namespace foreshard::sql {

void appendSortKey(const RowBatch& batch, std::size_t row, std::span<const SortKey> order,
                   Bytes& out);
// Big endian.
void appendSortable(std::uint64_t number, Bytes& out);

}  // namespace foreshard::sql
