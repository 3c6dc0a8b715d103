#pragma once
// The interface of a stage's stateful operator. Its rows and its state must depend only on the
// calls that it gets: never on addresses, on the order of a hash table, or on whether it was
// restored.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/row_batch.h"
#include "engine/query/pipeline/value_context.h"
#include "engine/query/state/entry_store.h"

#include <any>
#include <memory>

namespace foreshard::sql {

// How far an operator has come with an input row. Both numbers are 0 at its start.
struct RowProgress {
    std::uint64_t position = 0;
    std::int64_t matches = 0;
};

// Bounds the work of an operator that multiplies rows. Such an operator stops once the budget is
// spent, and the stage passes the remaining rows to it again in a later frame.
struct WorkBudget {
    struct Row {
        std::uint8_t side = 0;
        std::uint32_t row = 0;
    };

    bool isLimited() const { return limit != SIZE_MAX; }
    bool isSpent() const { return bytes >= limit || steps >= limit; }
    // For an operator with one side. Returns whether the rows have to wait.
    bool deferIfSpent(RowList rows)
    {
        if (deferred.empty() && !isSpent()) return false;
        for (const std::uint32_t row : rows)
            deferred.push_back({0, row});
        return true;
    }

    std::size_t limit = SIZE_MAX;
    std::size_t bytes = 0;  // of the output
    std::size_t steps = 0;  // also those without an output
    // On entry, of the first row of the input. After a stop, of the first deferred row.
    RowProgress progress = {};
    std::vector<Row> deferred = {};  // the rows of a key in their order
};

// What has become of input rows; see StageFigures.
struct RowFates {
    std::uint64_t skipped = 0;
    std::uint64_t held = 0;
    std::uint64_t released = 0;
    std::uint64_t deferred = 0;
    std::uint64_t applied = 0;
};

// One frame's work.
struct StageWork {
    EntryStore& state;  // keys begin as packed_row.h says
    // Stage::emitted. A row has the slot of its key, and is retracted only after it was inserted.
    // Texts from the state are copied into `values`; those of the input need no copy.
    RowBatch& out;
    ValueContext& values;
    // Timers up to this time may have fired before the frame.
    std::int64_t watermarkMs = kNoTime;
    std::uint64_t lastOrigin = 0;            // for rows that a timer emits
    std::int64_t nextWatermarkMs = kNoTime;  // after the frame
    std::int64_t wallMs = 0;                 // when the edge cut the frame
    std::uint64_t late = 0;                  // rows that were dropped as late
    std::uint64_t unmatched = 0;             // retractions of unknown rows, which were ignored
    WorkBudget budget = {};
    std::uint64_t fanOutRows = 0;  // see StageFigures
    Bytes fanOutKey = {};
    bool feedsView = false;  // so the planner, and not the user, has chosen the key of `out`
    std::any scratch = {};   // the operator's, for all its calls in this frame
    RowFates fates = {};

    // The watermark that decides whether this row is late.
    std::int64_t watermarkAt(const RowBatch& batch, std::size_t row) const
    {
        return std::max(watermarkMs, batch.watermarks[row]);
    }
};

// All shards and threads share one operator.
class StageOperator {
public:
    virtual ~StageOperator() = default;
    // One batch for each side, which the operator may consume. Timers that are due may still be
    // pending, because a frame fires a limited number of them.
    virtual void apply(std::span<RowBatch> sides, StageWork& work) const = 0;
    // The watermark has reached the entry's timer, which is cleared by now.
    virtual void onTimer(KeyEntry& /*entry*/, std::int64_t /*timerMs*/, StageWork& /*work*/) const
    {
    }
    // For Stage::ttlMs: erases the state of a key, whose tag is 0, and emits nothing.
    virtual void forget(BytesView /*key*/, StageWork& /*work*/) const {}
    // Appends the row that a group's entry stands for, if it is one. REQUIRES: viewsItsState().
    virtual void readRow(const KeyEntry& /*entry*/, RowBatch& /*out*/, ValueContext& /*values*/,
                         std::any& /*scratch*/) const
    {
    }
    // Emits the current rows of a key, whose tag is 0, and changes no state.
    // REQUIRES: storesItsRows() and not viewsItsState().
    virtual void emitRowsOf(BytesView /*key*/, StageWork& /*work*/) const {}
};

// Whether the stage's operator observes a WorkBudget.
bool defersRows(const Stage& stage);
// Whether one row may change the results of many earlier rows of its key. Such an operator does
// less work if it gets many rows at once.
bool rewritesRows(const Stage& stage);
// Whether all rows that the stage has emitted and not retracted can be read from its state.
bool storesItsRows(const Stage& stage);
// The same, with one entry for each row. A view of such a stage stores no rows of its own.
bool viewsItsState(const Stage& stage);

Result<std::unique_ptr<StageOperator>> makeStageOperator(const Stage& stage);

}  // namespace foreshard::sql
