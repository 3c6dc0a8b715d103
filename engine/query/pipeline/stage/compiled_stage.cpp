#include "engine/query/pipeline/stage/compiled_stage.h"

#include "engine/query/pipeline/operators/top_candidates.h"
#include "engine/query/pipeline/stage/overflow_queue.h"
#include "engine/query/pipeline/stage/view_rows.h"
#include "engine/query/state/keyed_state.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

constexpr std::size_t kTimerRowsPerFrame = 65'536;

void turnTimesIntoWatermarks(RowBatch& rows, const StageInput& input, std::int64_t floorMs)
{
    if (!input.fromSource || !input.timeColumn || input.clock != Clock::kEvent)
        return rows.watermarks.clear();
    const std::int64_t delayMs = input.delayMs;
    for (std::int64_t& ms : std::span(rows.watermarks.materialize(rows.size()), rows.size()))
        ms = std::max(ms, floorMs) - delayMs;
}

void appendInput(RowBatch& side, const RowBatch& rows, bool inStreamOrder)
{
    FS_CHECK(side.columns.size() == rows.columns.size());
    const auto middle = static_cast<std::ptrdiff_t>(side.size());
    side.append(rows, allRows(rows.size()));
    if (!inStreamOrder) return;
    std::vector<std::uint32_t> order = allRows(side.size());
    std::ranges::inplace_merge(order, order.begin() + middle, {},
                               [&side](std::uint32_t row) { return side.origins[row]; });
    side = side.select(order);
}

}  // namespace

Status CompiledStage::compile(const Stage* consumer)
{
    consumer_ = consumer;
    FS_TRY(operator_, makeStageOperator(stage_));
    FS_TRY(steps_, StepChain::compile(stage_.steps));
    return {};
}

std::vector<RowBatch> CompiledStage::sidesOf(StageFrame& frame) const
{
    // Sources are merged by offset, so that their order does not depend on the size of a block.
    // The origins of a stage's rows are not sorted.
    const bool inStreamOrder = std::ranges::all_of(stage_.inputs, &StageInput::fromSource);
    std::vector<RowBatch> sides;
    for (std::size_t i = 0; i < frame.inputs.size(); ++i) {
        const StageInput& input = stage_.inputs[i];
        RowBatch& rows = frame.inputs[i];
        turnTimesIntoWatermarks(rows, input, frame.streamTimeMs);
        if (sides.size() <= input.side) sides.resize(input.side + 1U);
        if (sides[input.side].size() == 0)
            sides[input.side] = std::move(rows);
        else if (rows.size() > 0)
            appendInput(sides[input.side], rows, inStreamOrder);
    }
    return sides;
}

std::uint64_t CompiledStage::fireTimers(const FrameHeader& header, StageWork& work) const
{
    const std::size_t rowsMax = work.out.size() + kTimerRowsPerFrame;
    std::uint64_t fired = 0;
    for (; fired < header.timers && work.out.size() < rowsMax; ++fired) {
        KeyEntry* const entry = work.state.nextDue(header.eventTimeMs);
        if (entry == nullptr) break;
        const std::int64_t ms = EntryStore::timer(*entry);
        work.state.setTimer(*entry, kNeverMs);
        operator_->onTimer(*entry, ms, work);
    }
    return fired;
}

CompiledStage::Outcome CompiledStage::run(KeyedState& state, StageFrame frame,
                                          const FrameHeader& header) const
{
    FS_CHECK(operator_ != nullptr);
    FS_CHECK(frame.inputs.size() <= stage_.inputs.size());
    Outcome outcome{RowBatch(stage_.emitted)};
    RowBatch& rows = outcome.rows;
    EntryStore entries(state);
    OverflowQueue overflow(entries, frameOutputBytes_);
    // A partition may get shuffled rows before the first record of its own.
    const Offset lastOrigin = header.lastOffset == UINT64_MAX ? 0 : header.lastOffset;
    StageWork work{entries,           rows,       outcome.values,
                   frame.watermarkMs, lastOrigin, header.eventTimeMs,
                   header.wallMs};
    std::uint64_t seeds = 0;  // the edge counts them as rows of the shard, but users do not
    for (std::size_t i = 0; i < frame.inputs.size(); ++i) {
        outcome.rowsIn += frame.inputs[i].size();
        if (stage_.inputs[i].isSeed) seeds += frame.inputs[i].size();
    }
    std::vector<RowBatch> sides = sidesOf(frame);
    if (outcome.rowsIn > 0) operator_->apply(sides, work);
    if (overflow.empty()) outcome.timersFired = fireTimers(header, work);

    if (rows.size() == 0) {
        rows = RowBatch(stage_.columns);
    } else {
        const Status computed = steps_.run(rows, outcome.values);
        FS_CHECK(computed.ok());  // only a lookup can fail
    }
    FS_CHECK(rows.columns.size() == stage_.columns.size());
    if (consumer_ != nullptr) keepTopCandidates(*consumer_, consumer_->inputs.front(), rows);
    if (output_ != nullptr && output_->materialized) {
        if (output_->retracts)
            work.unmatched += changeView(entries, rows);
        else
            appendToView(state.finalRows(), rows);
    }
    const ValueErrors& errors = outcome.values.errors;
    state.finalRows().stageCounts().add({outcome.rowsIn - seeds, rows.size(), work.late,
                                         work.unmatched, errors.count, errors.first});
    overflow.limit(rows, outcome.values);
    rows.slots.clear();
    rows.watermarks.clear();
    return outcome;
}

}  // namespace foreshard::sql
