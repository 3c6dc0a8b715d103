#include "engine/query/pipeline/stage/net_changes.h"

#include "engine/query/pipeline/packed_row.h"

#include <algorithm>
#include <bit>

namespace foreshard::sql {

std::vector<std::uint32_t> netChanges(std::span<const BytesView> rows,
                                      const SparseColumn<std::uint8_t>& retracts)
{
    constexpr std::uint32_t kNoRow = UINT32_MAX;
    constexpr std::uint32_t kCancelled = UINT32_MAX - 1;
    // Each bucket lists its remaining rows, the newest first. Equal ones have the same sign.
    std::vector<std::uint32_t> buckets(std::bit_ceil(2 * rows.size()), kNoRow);
    std::vector<std::uint32_t> older(rows.size());
    for (std::uint32_t row = 0; row < rows.size(); ++row) {
        std::uint32_t& newest = buckets[textHash(rows[row]) & (buckets.size() - 1)];
        std::uint32_t* link = &newest;
        while (*link != kNoRow && rows[*link] != rows[row])
            link = &older[*link];
        if (*link == kNoRow || retracts[*link] == retracts[row]) {
            older[row] = std::exchange(newest, row);
        } else {
            *link = std::exchange(older[*link], kCancelled);
            older[row] = kCancelled;
        }
    }
    std::vector<std::uint32_t> kept = allRows(rows.size());
    std::erase_if(kept, [&older](std::uint32_t row) { return older[row] == kCancelled; });
    return kept;
}

void keepNetChanges(RowBatch& rows)
{
    if (rows.retracts.stored() == 0) return;
    PackedRows packed(rows, allColumns(rows.columns.size()), sizeof(std::uint32_t));
    for (std::size_t row = 0; row < rows.size(); ++row)
        storeNumber(packed.headOf(row), rows.slots[row]);
    const std::vector<std::uint32_t> kept = netChanges(packed.all(), rows.retracts);
    if (kept.size() < rows.size()) rows = rows.select(kept);
}

void dropUnchangedUpdates(RowBatch& rows)
{
    if (rows.retracts.stored() == 0) return;
    std::vector<std::uint32_t> kept;
    kept.reserve(rows.size());
    for (std::uint32_t row = 0; row < rows.size(); ++row) {
        const auto isUnchanged = [row](const Column& one) { return one.isEqualAt(row, row + 1); };
        // The last columns are the aggregates, which usually differ.
        if (rows.retracts[row] != 0 && row + 1 < rows.size() && rows.retracts[row + 1] == 0
            && std::all_of(rows.columns.rbegin(), rows.columns.rend(), isUnchanged)
            && rows.slots[row] == rows.slots[row + 1])
            ++row;
        else
            kept.push_back(row);
    }
    if (kept.size() < rows.size()) rows = rows.select(kept);
}

}  // namespace foreshard::sql
