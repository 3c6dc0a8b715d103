#include "engine/query/pipeline/stage/pipeline_operator.h"

#include "engine/query/operator/operator_set.h"
#include "engine/query/pipeline/operators/top_candidates.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/stage/compiled_stage.h"
#include "engine/query/pipeline/table/output_rows.h"
#include "engine/query/state/keyed_state.h"

namespace foreshard {

Result<std::unique_ptr<KeyedOperator>> makeJobOperator(const StreamSchema& schema)
{
    FS_TRY(const auto plan, sql::planOf(schema));
    if (plan == nullptr) return makeOperator(schema);
    FS_TRY(std::unique_ptr<KeyedOperator> pipeline, sql::PipelineOperator::make(*plan));
    return pipeline;
}

}  // namespace foreshard

namespace foreshard::sql {

PipelineOperator::PipelineOperator()
{
    appendNumber(initial_, kNeverMs);
    appendNumber(initial_, std::int64_t{0});
}

PipelineOperator::~PipelineOperator() = default;

Result<std::unique_ptr<PipelineOperator>> PipelineOperator::make(Plan plan,
                                                                 std::size_t frameOutputBytes)
{
    auto pipeline = std::make_unique<PipelineOperator>();
    pipeline->plan_ = std::move(plan);
    for (const Stage& stage : pipeline->plan_.stages) {
        const Output* const output =
            stage.output ? &pipeline->plan_.outputs.at(*stage.output) : nullptr;
        const bool discards = output != nullptr && !goesToSink(*output);
        pipeline->stages_.push_back(
            std::make_unique<CompiledStage>(stage, output, discards ? SIZE_MAX : frameOutputBytes));
        const Stage* const consumer = soleConsumer(pipeline->plan_, pipeline->stages_.size() - 1);
        FS_TRY_STATUS(
            pipeline->stages_.back()->compile(consumer).during("prepare stage " + stage.name));
    }
    return pipeline;
}

Destination PipelineOperator::destinationOf(std::uint32_t stage) const
{
    if (stage == 0) return Destination::kNone;
    const Output* const output = compiled(stage).output();
    if (output == nullptr) return Destination::kEdge;
    return goesToSink(*output) ? Destination::kSink : Destination::kNone;
}

std::string PipelineOperator::columnLinesOf(std::uint32_t stage) const
{
    if (destinationOf(stage) != Destination::kSink) return {};
    return layoutOfOutput(*compiled(stage).output()).cellLines();
}

Result<FrameOutput> PipelineOperator::applyStageFrame(KeyedState& state, std::uint32_t stage,
                                                      const FrameHeader& header, BytesView payload,
                                                      bool hasSink) const
{
    if (stage == 0) return FrameOutput{};
    const CompiledStage& own = compiled(stage);
    StageFrame frame;
    FS_TRY_STATUS(decodeStageFrame(payload, own.stage(), frame));
    const CompiledStage::Outcome outcome = own.run(state, std::move(frame), header);
    FrameOutput output{.rowsIn = outcome.rowsIn, .timersFired = outcome.timersFired};
    const Destination to = destinationOf(stage);
    const bool sends = to == Destination::kEdge || (to == Destination::kSink && hasSink);
    if (!sends || outcome.rows.size() == 0) return output;
    output.rows = static_cast<std::uint32_t>(outcome.rows.size());
    if (to == Destination::kEdge) {
        output.packed = encodeBatch(outcome.rows);
        return output;
    }
    OutputPacker packer;
    packSinkRows(*own.output(), outcome.rows, packer);
    output.packed = packer.take();
    return output;
}

std::int64_t PipelineOperator::wakeAt(const KeyStateView& state) const
{
    return loadNumber<std::int64_t>(state.fixed);
}

bool PipelineOperator::isSpent(const KeyStateView& state) const
{
    return state.rest.empty() && BytesView(state.fixed, initial_.size()) == initial_;
}

void PipelineOperator::measure(const KeyStateView& /*state*/, bool adds,
                               std::span<OperatorFigures> figures) const
{
    adds ? ++figures.front().open : --figures.front().open;
}

StageFigures stageFiguresOf(const KeyedState& state)
{
    StageFigures figures = state.finalRows().stageCounts();
    figures.stateEntries = state.keys();
    figures.stateBytes = state.figures().front().bytes;
    return figures;
}

}  // namespace foreshard::sql
