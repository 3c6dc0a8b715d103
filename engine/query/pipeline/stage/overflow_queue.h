#pragma once
// OverflowQueue bounds the output of a frame. Further rows wait in the shard's state, in one queue
// for each slot, so that they keep their order through checkpoints, splits and merges.
#include "engine/query/pipeline/row_batch.h"
#include "engine/query/pipeline/value_context.h"
#include "engine/query/state/entry_store.h"

namespace foreshard::sql {

class OverflowQueue {
public:
    OverflowQueue(EntryStore& state, std::size_t frameBytes)
        : state_(state), frameBytes_(frameBytes)
    {
    }

    bool empty() const { return state_.nextDue(kNoTime) == nullptr; }
    // Takes a frame's new rows and replaces them with those that the frame may output.
    void limit(RowBatch& rows, ValueContext& values);

private:
    void push(const RowBatch& rows, std::size_t first);
    Bytes& pageToWrite(std::uint32_t slot);
    KeyEntry& openPage(std::uint32_t slot, std::uint32_t number);
    // Returns the size of the page.
    std::size_t popPage(KeyEntry& head, RowBatch& out, ValueContext& values);

    EntryStore& state_;
    std::size_t frameBytes_;
    Bytes key_;
};

}  // namespace foreshard::sql
