#include "engine/query/pipeline/stage/view_rows.h"

#include "engine/query/pipeline/stage/stage_tags.h"
#include "engine/query/state/keyed_state.h"

namespace foreshard::sql {

void appendToView(FinalRows& view, const RowBatch& rows)
{
    constexpr std::size_t kRunBytes = 16U << 10U;
    const ColumnList columns = allColumns(rows.columns.size());
    Bytes key;
    Bytes run;
    for (std::size_t row = 0; row < rows.size(); run.clear()) {
        const std::uint32_t slot = rows.slots[row];
        while (row < rows.size() && rows.slots[row] == slot && run.size() < kRunBytes)
            packRow(rows, row++, columns, run);
        beginKey(key, slot, kViewTag);
        view.putPacked(key, run);
    }
}

std::uint64_t changeView(EntryStore& view, const RowBatch& rows)
{
    // Keys are built this many rows ahead, so that their entries can be prefetched.
    constexpr std::size_t kAhead = 16;
    const ColumnList columns = allColumns(rows.columns.size());
    std::array<Bytes, kAhead> keys;
    std::array<std::uint64_t, kAhead> hashes{};
    std::uint64_t unmatched = 0;
    for (std::size_t first = 0; first < rows.size(); first += kAhead) {
        const std::size_t count = std::min(kAhead, rows.size() - first);
        for (std::size_t i = 0; i < count; ++i) {
            beginKey(keys[i], rows.slots[first + i], kViewTag);
            packRow(rows, first + i, columns, keys[i]);
            hashes[i] = keyHash(keys[i]);
            view.table().fetchPlace(hashes[i]);
        }
        for (std::size_t i = 0; i < count; ++i)
            view.table().fetchEntry(hashes[i]);
        for (std::size_t i = 0; i < count; ++i) {
            KeyEntry& entry = view.open(keys[i], hashes[i]);
            const std::int64_t copies =
                EntryStore::word(entry) + (rows.retracts[first + i] != 0 ? -1 : 1);
            EntryStore::setWord(entry, copies);
            if (copies < 0) ++unmatched;
            if (copies <= 0) view.erase(entry);
        }
    }
    return unmatched;
}

void readStoredView(const KeyedState& state, const Fields& columns,
                    const std::function<void(const RowBatch&)>& take)
{
    constexpr std::size_t kBatchRows = 4096;
    RowBatch batch(columns);
    const auto add = [&](BytesView packed) {
        while (!packed.empty()) {
            unpackRow(packed, batch.columns);
            batch.endRow(false, 0, 0);
        }
        if (batch.size() < kBatchRows) return;
        take(batch);
        batch.clear();
    };
    state.finalRows().forEach([&add](const FinalRows::Row& row) { add(row.cells); });
    state.table().forEach([&add](const KeyEntry& entry) {
        if (tagOfKey(entry.key()) != kViewTag) return;
        for (std::int64_t copy = 0; copy < EntryStore::word(entry); ++copy)
            add(entry.key().substr(kKeyHeadBytes));
    });
    take(batch);
}

std::vector<SortKey> viewOrder(const Output& view)
{
    std::vector<SortKey> order = view.order;
    for (const std::size_t column : allColumns(view.columns.size()))
        order.push_back({column});
    return order;
}

}  // namespace foreshard::sql
