#pragma once
// The rows of a materialized view in the state of a shard. An append-only view keeps final rows,
// which spill to files. A changing view has one counted entry for each distinct row.
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/row_batch.h"
#include "engine/query/state/entry_store.h"

#include <functional>

namespace foreshard {
class FinalRows;
}

namespace foreshard::sql {

void appendToView(FinalRows& view, const RowBatch& rows);
// Returns the number of retractions that matched no row.
std::uint64_t changeView(EntryStore& view, const RowBatch& rows);

// Passes on the rows that are in memory, in batches. Their texts point into the state.
void readStoredView(const KeyedState& state, const Fields& columns,
                    const std::function<void(const RowBatch&)>& take);
// The view's ORDER BY, and then all columns in ascending order, with NULL last.
std::vector<SortKey> viewOrder(const Output& view);

}  // namespace foreshard::sql
