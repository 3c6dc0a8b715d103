#include "engine/query/pipeline/stage/compiled_stage.h"

#include "engine/query/pipeline/function_stage.h"
#include "engine/query/pipeline/operators/aggregation/partial_groups.h"
#include "engine/query/pipeline/operators/joins/fan_out.h"
#include "engine/query/pipeline/operators/top_candidates.h"
#include "engine/query/pipeline/output_mode.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/stage/deferred_input.h"
#include "engine/query/pipeline/stage/held_changes.h"
#include "engine/query/pipeline/stage/net_changes.h"
#include "engine/query/pipeline/stage/overflow_queue.h"
#include "engine/query/pipeline/stage/view_rows.h"
#include "engine/query/pipeline/steps/failed_rows.h"
#include "engine/query/pipeline/table/output_rows.h"
#include "engine/query/state/keyed_state.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

constexpr std::size_t kTimerRowsPerFrame = 65'536;

void turnTimesIntoWatermarks(RowBatch& rows, const Stage& stage, const StageInput& input,
                             std::int64_t floorMs)
{
    // A function stage passes the stream times of its rows on to its reader.
    const bool isPassedOn = !input.fromSource || isFunctionStage(stage);
    if ((isPassedOn && rows.watermarks.empty()) || input.clock != Clock::kEvent
        || (!input.timeColumn && !isFunctionStage(stage)))
        return rows.watermarks.clear();
    if (!input.fromSource) floorMs = kNoTime;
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

// As users count them: without seeds, and with all rows that a partial row stands for.
std::uint64_t countInputRows(const Stage& stage, const StageFrame& frame)
{
    std::uint64_t count = 0;
    for (std::size_t i = 0; i < frame.inputs.size(); ++i) {
        const RowBatch& rows = frame.inputs[i];
        const bool isPartial = isPreaggregated(rows, stage.inputs[i]);
        if (!isPartial && !stage.inputs[i].isSeed) count += rows.size();
        for (std::size_t row = 0; isPartial && row < rows.size(); ++row)
            count += static_cast<std::uint64_t>(rowsOfPartial(rows, row));
    }
    return count;
}

// Each row that the stage's steps get or drop is one of its input rows.
bool onlySelects(const Stage& stage)
{
    return std::holds_alternative<PassOperator>(stage.operation)
           && std::ranges::all_of(stage.steps, [](const Step& step) {
                  return std::holds_alternative<FilterStep>(step)
                         || std::holds_alternative<ProjectStep>(step);
              });
}

void addFates(const Stage& stage, const RowFates& fates, std::uint64_t dropped, StageFigures& to)
{
    to.skipped += fates.skipped;
    to.held += fates.held;
    to.released += fates.released;
    to.deferred += fates.deferred;
    to.applied += fates.applied;
    (onlySelects(stage) ? to.skipped : to.outputsDropped) += dropped;
}

bool isEndOfRound(const FrameHeader& header, EntryStore& state)
{
    return endsRound(header) && state.nextDue(header.eventTimeMs) == nullptr;
}

FailureTracking trackingOf(const Stage& stage)
{
    return stage.retracts || std::ranges::any_of(stage.inputs, &StageInput::retracts)
               ? FailureTracking::kAllRows
               : FailureTracking::kFirstRows;
}

// Nothing if the frame has no rows.
std::optional<std::uint32_t> anySlotOf(const StageFrame& frame)
{
    for (const RowBatch& rows : frame.inputs)
        if (rows.size() > 0) return rows.slots[0];
    return std::nullopt;
}

// Turns the rows in an operator's state into those that its stage has released.
struct StateReader {
    static constexpr std::size_t kBatchRows = 4096;

    void passIfFull()
    {
        if (rows.size() >= kBatchRows) pass();
    }

    void pass()
    {
        const Status computed = steps.run(rows, values);
        FS_CHECK(computed.ok());  // only a lookup can fail
        released.dropInserted(rows);
        take(rows);
        rows = RowBatch(stage.emitted);
        values = {};
    }

    void finish()
    {
        if (rows.size() > 0) pass();
        RowBatch retracted(stage.columns);
        released.appendRetracted(retracted);
        if (retracted.size() > 0) take(retracted);
    }

    const Stage& stage;
    const StepChain& steps;
    const CompiledStage::TakeRows& take;
    ReleasedRows released;
    RowBatch rows = RowBatch(stage.emitted);
    ValueContext values = {};
};

}  // namespace

Status CompiledStage::compile(const Stage* consumer, bool accounts)
{
    accounts_ = accounts;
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
        turnTimesIntoWatermarks(rows, stage_, input, frame.streamTimeMs);
        if (sides.size() <= input.side) sides.resize(input.side + 1U);
        // Partial rows create their groups, so a seed would add nothing.
        if (sides[input.side].size() == 0 || isPreaggregated(rows, input))
            sides[input.side] = std::move(rows);
        else if (rows.size() > 0 && !isPreaggregated(sides[input.side], input))
            appendInput(sides[input.side], rows, inStreamOrder);
    }
    return sides;
}

std::uint64_t CompiledStage::fireTimers(const FrameHeader& header, StageWork& work) const
{
    const std::size_t rowsMax = work.out.size() + kTimerRowsPerFrame;
    std::uint64_t fired = 0;
    for (; fired < timerLimitOf(header) && work.out.size() < rowsMax; ++fired) {
        KeyEntry* const entry = work.state.nextDue(header.eventTimeMs);
        if (entry == nullptr) break;
        const std::int64_t ms = EntryStore::timer(*entry);
        work.state.setTimer(*entry, kNeverMs);
        operator_->onTimer(*entry, ms, work);
    }
    return fired;
}

std::size_t CompiledStage::continueWork(std::span<const RowBatch> sides, OverflowQueue& overflow,
                                        StageWork& work, RowBatch& older) const
{
    DeferredInput deferred(stage_, *operator_, work);
    deferred.keepAll(sides);
    std::size_t olderBytes = 0;
    while (!work.budget.isSpent()) {
        const KeyEntry* const head = work.state.nextDue(kNoTime);
        if (head == nullptr) break;
        const std::uint32_t slot = slotOfPrefix(head->key());
        const std::size_t bytes = overflow.popPage(slot, older, work.values);
        if (bytes == 0) deferred.resume(slot);
        olderBytes += bytes;
        work.budget.bytes += bytes;
    }
    return olderBytes;
}

std::optional<FailureLedger> CompiledStage::ledgerIn(EntryStore& state) const
{
    if (!tracksFailures_ || output_ == nullptr) return std::nullopt;
    return FailureLedger(state);
}

bool CompiledStage::recordFailures(const FrameHeader& header, StageWork& work) const
{
    cancelOppositeFailures(work.values.failures);
    std::optional<FailureLedger> ledger = ledgerIn(work.state);
    if (!ledger) return false;
    ledger->apply(std::exchange(work.values.failures, {}));
    if (outputModeOf(header) == OutputMode::kDirect || isEndOfRound(header, work.state))
        ledger->publish();
    return ledger->hasOpen();
}

void CompiledStage::applyOutputMode(const FrameHeader& header, bool withholds,
                                    StageWork& work) const
{
    RowBatch& rows = work.out;
    // A shard may find a failure before the edge knows of it.
    if (const OutputMode mode = outputModeOf(header);
        mode != OutputMode::kDirect || tracksFailures_) {
        HeldChanges held(work.state, output_->retracts);
        const bool releases = mode == OutputMode::kDirect
                              || (mode == OutputMode::kRelease && isEndOfRound(header, work.state));
        if (withholds || !releases) {
            held.add(rows);
            return rows.clear();
        }
        if (!held.isEmpty()) {
            const RowBatch newest = std::exchange(rows, RowBatch(stage_.columns));
            held.takeAll(rows, work.values);
            rows.append(newest, allRows(newest.size()));
            return keepNetChanges(rows);
        }
    }
    viewsItsState(stage_) ? dropUnchangedUpdates(rows) : keepNetChanges(rows);
}

std::uint64_t CompiledStage::runSteps(StageWork& work) const
{
    RowBatch& rows = work.out;
    const std::size_t emitted = rows.size();
    if (rows.size() == 0) {
        rows = RowBatch(stage_.columns);
    } else {
        const Status computed = steps_.run(rows, work.values);
        FS_CHECK(computed.ok());  // only a lookup can fail
    }
    FS_CHECK(rows.columns.size() == stage_.columns.size());
    if (consumer_ != nullptr) keepTopCandidates(*consumer_, consumer_->inputs.front(), rows);
    return emitted + work.values.addedRows - rows.size();
}

// Applies the stage's rows to the view.
void CompiledStage::finishRows(KeyedState& state, const FrameHeader& header, StageWork& work) const
{
    RowBatch& rows = work.out;
    const bool withholds = tracksFailures_ && recordFailures(header, work);
    if (output_ != nullptr && output_->isConsistent) applyOutputMode(header, withholds, work);
    if (!hasView() || viewsItsState(stage_)) return;
    if (output_->retracts)
        work.unmatched += changeView(work.state, rows);
    else
        appendToView(state.finalRows(), rows);
}

CompiledStage::Outcome CompiledStage::run(KeyedState& state, StageFrame frame,
                                          const FrameHeader& header) const
{
    FS_CHECK(operator_ != nullptr);
    FS_CHECK(frame.inputs.size() <= stage_.inputs.size());
    Outcome outcome{RowBatch(stage_.emitted)};
    RowBatch& rows = outcome.rows;
    EntryStore entries(state);
    const bool discards = output_ != nullptr && !goesToSink(*output_);
    OverflowQueue overflow(entries, discards ? SIZE_MAX : frameOutputBytes_);
    // A partition may get shuffled rows before the first record of its own.
    const Offset lastOrigin = header.lastOffset == UINT64_MAX ? 0 : header.lastOffset;
    StageWork work{entries,           rows,       outcome.values,
                   frame.watermarkMs, lastOrigin, header.eventTimeMs,
                   header.wallMs};
    work.feedsView = hasView();
    if (tracksFailures_) outcome.values.tracking = trackingOf(stage_);
    outcome.values.failures = std::move(frame.failures);
    const std::optional<std::uint32_t> inputSlot = anySlotOf(frame);
    for (std::size_t i = 0; i < frame.inputs.size(); ++i) {
        outcome.rowsIn += frame.inputs[i].size();
        work.fates.applied += representedRows(stage_, stage_.inputs[i], frame.inputs[i]);
    }
    StageFigures figures{countInputRows(stage_, frame)};
    std::vector<RowBatch> sides = sidesOf(frame);
    const bool hadQueues = entries.nextDue(kNoTime) != nullptr;
    const bool defers = defersRows(stage_);
    // Half a frame, so that the last portion rarely has to wait in the overflow queue.
    if (defers) work.budget.limit = frameOutputBytes_ / 2 + 1;
    RowBatch older(stage_.columns);
    std::size_t olderBytes = 0;
    if (defers && hadQueues) {
        olderBytes = continueWork(sides, overflow, work, older);
    } else if (outcome.rowsIn > 0) {
        operator_->apply(sides, work);
        if (defers) noteFanOut(stage_, sides, 0, work);
        if (!work.budget.deferred.empty())
            DeferredInput(stage_, *operator_, work).keepDeferred(sides);
    }
    // A stage that holds its changes adds none to a queue, and releases them once that is empty.
    const bool exchanges = hadQueues && !defers && outputModeOf(header) == OutputMode::kDirect;
    if (hadQueues && !defers && !exchanges) olderBytes = overflow.popFrame(older, outcome.values);
    if (entries.nextDue(kNoTime) == nullptr) outcome.timersFired = fireTimers(header, work);
    if (inputSlot || rows.size() > 0)
        raiseUntracedErrors(outcome.values, inputSlot.value_or(rows.slots[0]));
    const std::uint64_t dropped = runSteps(work);
    finishRows(state, header, work);
    if (accounts_) addFates(stage_, work.fates, dropped, figures);
    const ValueErrors errors = outcome.values.replacedValues();
    addStageFigures(figures,
                    {0, rows.size(), work.late, work.unmatched, errors.count, errors.first});
    figures.fanOutRows = work.fanOutRows;
    figures.fanOutKey = std::move(work.fanOutKey);
    addStageFigures(state.finalRows().stageCounts(), figures);
    exchanges ? overflow.exchange(rows, outcome.values) : overflow.limit(rows, olderBytes);
    if (older.size() > 0) {
        older.append(rows, allRows(rows.size()));
        rows = std::move(older);
    }
    rows.slots.clear();
    if (!isFunctionStage(stage_) || stage_.shuffle) rows.watermarks.clear();
    return outcome;
}

void CompiledStage::readView(const KeyedState& state, const TakeRows& take) const
{
    FS_CHECK(output_ != nullptr || viewsItsState(stage_));
    if (!viewsItsState(stage_)) return readStoredView(state, output_->columns, take);
    StateReader reader{stage_, steps_, take, ReleasedRows(state)};
    std::any scratch;
    state.table().forEach([&](const KeyEntry& entry) {
        operator_->readRow(entry, reader.rows, reader.values, scratch);
        reader.passIfFull();
    });
    reader.finish();
}

void CompiledStage::readRows(KeyedState& state, const TakeRows& take) const
{
    FS_CHECK(hasRows());
    if (hasView() || viewsItsState(stage_)) return readView(state, take);
    std::vector<Bytes> keys;
    state.forEach([&keys](BytesView key, const KeyStateView& value) {
        if (tagOfKey(key) == 0 && !value.rest.empty()) keys.emplace_back(key);
    });
    StateReader reader{stage_, steps_, take, ReleasedRows(state)};
    EntryStore entries(state);
    StageWork work{entries, reader.rows, reader.values};
    for (const Bytes& key : keys) {
        operator_->emitRowsOf(key, work);
        reader.passIfFull();
    }
    reader.finish();
}

}  // namespace foreshard::sql
