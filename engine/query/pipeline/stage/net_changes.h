#pragma once
// Removes the insertions and retractions that cancel each other. The others keep their order. Pure.
#include "engine/query/pipeline/row_batch.h"

namespace foreshard::sql {

// The indexes of the changes that remain. `rows` are packed.
std::vector<std::uint32_t> netChanges(std::span<const BytesView> rows,
                                      const SparseColumn<std::uint8_t>& retracts);
// Only rows of the same slot cancel.
void keepNetChanges(RowBatch& rows);
// A cheaper form for rows that have at most one update of each key.
void dropUnchangedUpdates(RowBatch& rows);

}  // namespace foreshard::sql
