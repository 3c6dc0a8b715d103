#pragma once
// Sort keys: bytes that compare as their rows do. No sort key is a prefix of another.
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/row_batch.h"

namespace foreshard::sql {

void appendSortKey(const RowBatch& batch, std::size_t row, std::span<const SortKey> order,
                   Bytes& out);
// Negative, zero or positive, as the sort keys of the two rows would compare.
int compareRows(const RowBatch& batch, std::size_t a, std::size_t b,
                std::span<const SortKey> order);
// A time as a sort key of 8 bytes, and the time at the front of such a key.
Bytes sortableTime(std::int64_t ms);
std::int64_t timeOfSortable(BytesView key);
// Big endian.
void appendSortable(std::uint64_t number, Bytes& out);

}  // namespace foreshard::sql
