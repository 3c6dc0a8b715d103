#pragma once
// HeldChanges keeps the changes of an output in the shard's state until their round ends. They are
// stored by slot, so they follow checkpoints, splits and merges. See FORMAT.md.
#include "engine/query/pipeline/row_batch.h"
#include "engine/query/pipeline/value_context.h"
#include "engine/query/state/entry_store.h"

#include <map>

namespace foreshard::sql {

class HeldChanges {
public:
    // With `retracts`, changes that cancel are removed whenever a slot's size has doubled.
    HeldChanges(EntryStore& state, bool retracts);

    bool isEmpty() const { return slots_.empty(); }
    void add(const RowBatch& rows);
    // Removes all changes and appends them to `out`. Their texts live in `values`.
    void takeAll(RowBatch& out, ValueContext& values);

private:
    KeyEntry& openHead(std::uint32_t slot);
    KeyEntry& openPage(std::uint32_t slot, std::uint32_t number);
    void closeFullPage(KeyEntry& head, std::uint32_t slot);
    Bytes takeSlot(KeyEntry& head, std::uint32_t slot);
    void compact(KeyEntry& head, std::uint32_t slot);

    EntryStore& state_;
    std::vector<std::uint32_t>& slots_;
    bool retracts_;
    Bytes key_;
};

// Undoes the held changes in the rows of a view that is computed from the operator's state.
class ReleasedRows {
public:
    explicit ReleasedRows(const KeyedState& state);

    void dropInserted(RowBatch& rows);
    // The texts point into the state.
    void appendRetracted(RowBatch& rows) const;

private:
    std::map<BytesView, std::int64_t> held_;  // insertions minus retractions, by packed row
};

}  // namespace foreshard::sql
