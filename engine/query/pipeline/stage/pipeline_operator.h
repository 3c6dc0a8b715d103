#pragma once
// PipelineOperator is the KeyedOperator of a whole pipeline. It describes the entries of an
// EntryStore to KeyedState and holds the compiled stages. Threads may share it.
#include "engine/common/model/frame.h"
#include "engine/common/model/stage_snapshot.h"
#include "engine/query/pipeline/plan.h"
#include "engine/query/state/keyed_operator.h"

namespace foreshard {

class KeyedState;

// The operator of any job: a PipelineOperator, or what makeOperator() returns.
Result<std::unique_ptr<KeyedOperator>> makeJobOperator(const StreamSchema& schema);

}  // namespace foreshard

namespace foreshard::sql {

class CompiledStage;

enum class Destination : std::uint8_t {
    kNone,  // stage 0, or a blackhole table
    kEdge,
    kSink  // if the job has one
};

// What a frame has produced. `rows` and `packed` are those of its OutputBatch.
struct FrameOutput {
    std::uint32_t rows = 0;
    Bytes packed = {};
    std::uint64_t rowsIn = 0;
    std::uint64_t timersFired = 0;
};

// Stages are numbered as in model/stage_slots.h.
class PipelineOperator final : public KeyedOperator {
public:
    // A frame's further output waits in the state.
    static constexpr std::size_t kFrameOutputBytes = 8U << 20U;

    static Result<std::unique_ptr<PipelineOperator>> make(
        Plan plan, std::size_t frameOutputBytes = kFrameOutputBytes);
    PipelineOperator();
    ~PipelineOperator() override;

    const Plan& plan() const { return plan_; }
    // REQUIRES: 0 < stage <= plan().stages.size().
    const CompiledStage& compiled(std::uint32_t stage) const { return *stages_.at(stage - 1); }
    Destination destinationOf(std::uint32_t stage) const;
    // OutputBatch::columns; empty unless the destination is the sink.
    std::string columnLinesOf(std::uint32_t stage) const;

    // Applies a frame and fires its timers, on a node or in a replay. Frames of stage 0 have no
    // effect. The state does not depend on `hasSink`. kCorrupt leaves the state unchanged.
    Result<FrameOutput> applyStageFrame(KeyedState& state, std::uint32_t stage,
                                        const FrameHeader& header, BytesView payload,
                                        bool hasSink = true) const;

    bool isPipeline() const override { return true; }
    const std::vector<std::string>& columns() const override { return noColumns_; }
    BytesView initial() const override { return initial_; }
    // Records reach a pipeline only as the rows of stage frames.
    void apply(const KeyState& /*state*/, const RecordView& /*record*/,
               Emitter* /*out*/) const override
    {
    }
    std::int64_t wakeAt(const KeyStateView& state) const override;
    bool isSpent(const KeyStateView& state) const override;
    // The one member owns the final rows of a view.
    std::size_t members() const override { return 1; }
    void measure(const KeyStateView& state, bool adds,
                 std::span<OperatorFigures> figures) const override;
    Status check(const KeyStateView& /*state*/) const override { return {}; }

private:
    Plan plan_;
    std::vector<std::unique_ptr<CompiledStage>> stages_;
    std::vector<std::string> noColumns_;
    Bytes initial_;
};

// Null for a job made of flags.
inline const PipelineOperator* pipelineOf(const KeyedOperator& keyed)
{
    return keyed.isPipeline() ? static_cast<const PipelineOperator*>(&keyed) : nullptr;
}

// Of the state of one shard.
StageFigures stageFiguresOf(const KeyedState& state);

}  // namespace foreshard::sql
