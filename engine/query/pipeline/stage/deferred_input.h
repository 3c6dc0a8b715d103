#pragma once
// DeferredInput keeps the input rows that an operator has left for later frames (WorkBudget), and
// the rows that arrive meanwhile, in the shard's state.
#include "engine/query/pipeline/operators/stage_operator.h"
#include "engine/query/pipeline/stage/slot_queues.h"

namespace foreshard::sql {

class DeferredInput {
public:
    // All arguments must outlive it.
    DeferredInput(const Stage& stage, const StageOperator& operation, StageWork& work);

    // Queues the rows that the operator has deferred. REQUIRES: all queues were empty.
    void keepDeferred(std::span<const RowBatch> sides);
    // Queues all rows, in the order of their origins.
    void keepAll(std::span<const RowBatch> sides);
    // Applies the slot's oldest rows. REQUIRES: it has some, and the budget is not spent.
    void resume(std::uint32_t slot);

private:
    void pack(std::span<const RowBatch> sides, WorkBudget::Row which, Bytes& page) const;
    void saveProgress(KeyEntry& head);

    const Stage& stage_;
    const StageOperator& operator_;
    StageWork& work_;
    SlotQueues queues_;
    std::vector<RowBatch> emptySides_;
    std::vector<ColumnList> columns_;  // by side
};

}  // namespace foreshard::sql
