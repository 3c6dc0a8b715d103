#pragma once
// OverflowQueue bounds the output of a frame. Further rows wait in the shard's state.
#include "engine/query/pipeline/row_batch.h"
#include "engine/query/pipeline/stage/slot_queues.h"

namespace foreshard::sql {

class OverflowQueue {
public:
    OverflowQueue(EntryStore& state, std::size_t frameBytes);

    // Queues the new rows, and replaces them with the oldest. REQUIRES: no input is deferred.
    void exchange(RowBatch& rows, ValueContext& values);
    // Appends the oldest rows, up to a frame, and returns their size. REQUIRES: as exchange().
    std::size_t popFrame(RowBatch& out, ValueContext& values);
    // Queues the rows that exceed a frame which has `usedBytes` already.
    void limit(RowBatch& rows, std::size_t usedBytes);
    // Appends the slot's oldest rows, and returns their size. 0: it has none.
    std::size_t popPage(std::uint32_t slot, RowBatch& out, ValueContext& values);

private:
    void push(const RowBatch& rows, std::size_t first);

    EntryStore& state_;
    SlotQueues queues_;
    std::size_t frameBytes_;
};

}  // namespace foreshard::sql
