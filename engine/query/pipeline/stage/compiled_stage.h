#pragma once
// CompiledStage applies decoded frames of one stage to the state of a shard: the operator, its
// timers, the stage's steps, the view and the overflow queue. Pure; threads may share it.
#include "engine/common/model/rows/frame.h"
#include "engine/query/pipeline/operators/stage_operator.h"
#include "engine/query/pipeline/stage/failure_ledger.h"
#include "engine/query/pipeline/stage_frame.h"
#include "engine/query/pipeline/steps/step_chain.h"

namespace foreshard::sql {

class OverflowQueue;

class CompiledStage {
public:
    using TakeRows = std::function<void(const RowBatch&)>;

    struct Outcome {
        // Stage::columns, without slots. Texts point into `values` or the frame's payload.
        RowBatch rows;
        ValueContext values = {};  // its failures are for the next stages
        std::uint64_t rowsIn = 0;
        std::uint64_t timersFired = 0;
    };

    // Borrows the stage and its output, which may be null.
    CompiledStage(const Stage& stage, const Output* output, std::size_t frameOutputBytes)
        : stage_(stage), output_(output), frameOutputBytes_(frameOutputBytes)
    {
    }
    // `consumer`: see soleConsumer(). `accounts`: see accountsForRows().
    Status compile(const Stage* consumer, bool accounts = false);

    // For a plan that fails on errors.
    void trackFailures() { tracksFailures_ = true; }

    const Stage& stage() const { return stage_; }
    const Output* output() const { return output_; }
    // Uses the header's eventTimeMs, wallMs, timers with their OutputMode, and lastOffset. A frame
    // of time needs no inputs. REQUIRES: compile() has succeeded.
    Outcome run(KeyedState& state, StageFrame frame, const FrameHeader& header) const;
    // Passes on the view's rows that are in memory, in batches. Their texts live during the call.
    void readView(const KeyedState& state, const TakeRows& take) const;
    // Whether the state has all rows that the stage has released and not retracted.
    bool hasRows() const { return hasView() || storesItsRows(stage_); }
    // As readView(). REQUIRES: hasRows(), and no rows wait in a queue of the stage.
    void readRows(KeyedState& state, const TakeRows& take) const;
    // Nothing unless the stage is an output that tracks failures.
    std::optional<FailureLedger> ledgerIn(EntryStore& state) const;

private:
    bool hasView() const { return output_ != nullptr && output_->materialized; }
    std::vector<RowBatch> sidesOf(StageFrame& frame) const;
    // Works off the queues of a stage that defers rows. Returns the bytes that `older` has.
    std::size_t continueWork(std::span<const RowBatch> sides, OverflowQueue& overflow,
                             StageWork& work, RowBatch& older) const;
    // `withholds`: the shard has an open failure.
    void applyOutputMode(const FrameHeader& header, bool withholds, StageWork& work) const;
    // Moves the frame's failures into the ledger, if there is one. Returns whether one is open.
    bool recordFailures(const FrameHeader& header, StageWork& work) const;
    // Returns how many rows the steps have dropped.
    std::uint64_t runSteps(StageWork& work) const;
    void finishRows(KeyedState& state, const FrameHeader& header, StageWork& work) const;
    std::uint64_t fireTimers(const FrameHeader& header, StageWork& work) const;

    const Stage& stage_;
    const Output* output_;
    const Stage* consumer_ = nullptr;
    bool accounts_ = false;
    bool tracksFailures_ = false;
    std::size_t frameOutputBytes_;
    std::unique_ptr<StageOperator> operator_;
    StepChain steps_;
};

}  // namespace foreshard::sql
