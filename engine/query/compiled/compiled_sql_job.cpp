#include "engine/query/compiled/compiled_sql_job.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/model/message.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/wire/column_codec.h"
#include "engine/connectors/format/nearest_name.h"
#include "engine/query/compiled/stage_applier.h"
#include "engine/query/pipeline/function_stage.h"
#include "engine/query/pipeline/operators/enum_texts.h"
#include "engine/query/pipeline/operators/sort_key.h"
#include "engine/query/pipeline/output_mode.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/stage/held_changes.h"
#include "engine/query/pipeline/stage/open_windows.h"
#include "engine/query/pipeline/stage/view_rows.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/query/pipeline/table/output_rows.h"
#include "engine/query/pipeline/table/quotient_columns.h"
#include "engine/query/pipeline/table/sql_words.h"
#include "engine/query/sql/stored_zone.h"
#include "engine/query/state/state_spill.h"

namespace foreshard {
namespace {

void dropRowsOfSlots(sql::StageFrame& frame, const KeyFilter& gone)
{
    Bytes key;
    for (sql::RowBatch& input : frame.inputs) {
        std::vector<std::uint32_t> kept = sql::allRows(input.size());
        std::erase_if(kept, [&](std::uint32_t row) {
            sql::beginKey(key, input.slots[row], 0);
            return gone(key);
        });
        input = input.select(kept);
    }
    std::erase_if(frame.failures, [&](const sql::Failure& failure) {
        sql::beginKey(key, failure.slot, 0);
        return failure.kind != sql::Failure::Kind::kSetAside && gone(key);
    });
}

// 0 if no stage writes this output.
std::uint32_t stageOfOutput(const sql::Plan& plan, const std::string& name)
{
    for (std::uint32_t i = 0; i < plan.stages.size(); ++i)
        if (const auto at = plan.stages[i].output; at && plan.outputs[*at].name == name)
            return i + 1;
    return 0;
}

class CompiledSqlJob final : public CompiledJob {
public:
    explicit CompiledSqlJob(std::unique_ptr<sql::CompiledPlan> plan)
        : plan_(std::move(plan)), description_(describeJob(plan_->plan()))
    {
        const std::string timeZone = sql::timeZoneOfJob(plan_->plan());
        for (const sql::Output& output : plan_->plan().outputs) {
            JobResult result;
            result.stage = stageOfOutput(plan_->plan(), output.name);
            if (!output.materialized || result.stage == 0) continue;
            result.name = output.name;
            result.view = &output;
            result.dialect = plan_->plan().dialect;
            result.timeZone = timeZone;
            for (const sql::Field& field : output.columns)
                result.columns.push_back(field.name);
            results_.push_back(std::move(result));
        }
    }

    const JobDescription& description() const override { return description_; }
    std::vector<OperatorSnapshot> operators() const override { return {}; }
    const KeyedOperator& keyed() const override { return plan_->entries(); }
    const std::vector<JobResult>& results() const override { return results_; }

    std::unique_ptr<FrameApplier> makeApplier(const OperatorSpec& spec,
                                              CostMeter& costs) const override
    {
        return std::make_unique<StageApplier>(*plan_, spec, costs);
    }

    void reportFigures(KeyedState& state, std::uint32_t stage,
                       NodeShardReport& report) const override
    {
        if (stage == 0) return;
        report.stage = sql::stageFiguresOf(state);
        const sql::OutputHealth health = askLedger(state, stage, &sql::FailureLedger::health, {});
        report.stage.failure = health.failure;
        report.stage.failedRows = health.failedRows;
        report.stage.setAsideRows = health.skippedRows;
    }

    bool hasOpenFailures(KeyedState& state, std::uint32_t stage) const override
    {
        return stage > 0 && askLedger(state, stage, &sql::FailureLedger::hasOpen, true);
    }

    Result<PackedOutput> replayFrame(KeyedState& state, std::uint32_t stage, const Frame& frame,
                                     const DeadOffsets& /*dead*/) const override
    {
        if (stage == 0) return PackedOutput{};
        const sql::CompiledStage& compiled = plan_->compiled(stage);
        sql::StageFrame input;
        FS_TRY_STATUS(sql::decodeStageFrame(frame.records, compiled.stage(), input));
        return packStageOutput(compiled, compiled.run(state, std::move(input), frame.header));
    }

    Status replayState(KeyedState& state, std::uint32_t stage, const Frame& frame,
                       const ReplayScope& scope) const override
    {
        FS_CHECK(!scope.wanted && scope.to == UINT64_MAX);
        const sql::CompiledStage& compiled = plan_->compiled(stage);
        sql::StageFrame input;
        FS_TRY_STATUS(sql::decodeStageFrame(frame.records, compiled.stage(), input));
        if (scope.gone) dropRowsOfSlots(input, scope.gone);
        FrameHeader header = frame.header;
        header.timers = 0;
        if (sql::outputModeOf(frame.header) != sql::OutputMode::kDirect)
            sql::setOutputMode(header, sql::OutputMode::kHoldBack);
        compiled.run(state, std::move(input), header);
        return {};
    }

    void advanceTime(KeyedState& state, std::uint32_t stage, std::int64_t timeMs,
                     Offset offset) const override
    {
        FrameHeader header;
        header.lastOffset = offset;
        header.eventTimeMs = timeMs;
        finishBatch(state, stage, header);
    }

    void finishBatch(KeyedState& state, std::uint32_t stage, const FrameHeader& last) const override
    {
        FrameHeader header = last;
        header.timers |= sql::kAllTimers;
        for (bool releases = sql::endsRound(header);
             releases || EntryStore(state).nextDue(header.eventTimeMs) != nullptr; releases = false)
            plan_->compiled(stage).run(state, {{}, kNoTime, header.eventTimeMs}, header);
    }

    bool holdsChanges(KeyedState& state) const override
    {
        EntryStore entries(state);
        return !sql::HeldChanges(entries, false).isEmpty()
               || (plan_->plan().failsOnErrors() && sql::FailureLedger(entries).hasUnpublished());
    }

    Status closeOpenWindows(KeyedState& state, std::uint32_t stage,
                            const StateOfStage& stateOf) const override
    {
        return sql::closeOpenWindows(*plan_, state, stage, stateOf);
    }

    bool acceptsFrame(std::uint32_t stage, BytesView payload) const override
    {
        if (RecordColumns records; stage == 0) return decodeRecords(payload, records).ok();
        if (isExpiredStageFrame(payload)) return true;
        sql::StageFrame input;
        return stage <= description_.stages.size()
               && sql::decodeStageFrame(payload, plan_->compiled(stage).stage(), input).ok();
    }

    bool isFunctionStage(std::uint32_t stage) const override
    {
        return stage > 0 && sql::isFunctionStage(plan_->compiled(stage).stage());
    }

    OutputRoute routeOf(std::uint32_t stage) const override
    {
        if (stage == 0) return {};
        const sql::CompiledStage& compiled = plan_->compiled(stage);
        OutputRoute route{.to = receiverOf(compiled), .ordered = true};
        if (route.to != OutputRoute::To::kSink) return route;
        route.columns = sql::layoutOfOutput(*compiled.output()).cellLines();
        route.inRounds = compiled.output()->isConsistent;
        return route;
    }

    Result<SinkOutput> sinkOutput(const std::string& name) const override
    {
        const sql::Plan& plan = plan_->plan();
        const std::uint32_t stage = stageOfOutput(plan, name);
        if (stage == 0)
            return Error{Errc::kInvalid, "the stored job has no output " + name
                                             + ": use --reprocess (replaces the sinks' rows)"};
        OutputLayout layout = sql::layoutOfOutput(*plan_->compiled(stage).output(), plan.dialect);
        const std::vector<bool> quotients = sql::quotientColumns(plan, stage - 1);
        for (std::size_t i = 0; i < quotients.size(); ++i)
            layout.operators.front().columns.at(i).isQuotient = quotients[i];
        return SinkOutput{std::move(layout), stage};
    }

    Result<PackedOutput> resultsForSink(KeyedState& state, std::uint32_t stage,
                                        const OutputLayout& /*layout*/,
                                        Offset /*offset*/) const override
    {
        const sql::Output& output = *plan_->compiled(stage).output();
        const std::string task = "write " + printable(output.name) + " from checkpoints: ";
        if (!plan_->compiled(stage).hasRows())
            return Error{Errc::kUnsupported,
                         task + "this INSERT INTO keeps no rows: omit --from-checkpoints"};
        if (EntryStore(state).nextDue(kNoTime) != nullptr)
            return Error{Errc::kBusy, task + "the engine stopped during a large output, whose rest "
                                         "would be written twice: omit --from-checkpoints"};
        OutputPacker packer;
        plan_->compiled(stage).readRows(
            state, [&](const sql::RowBatch& rows) { sql::packSinkRows(output, rows, packer); });
        return PackedOutput{packer.count(), packer.take()};
    }

    Result<std::size_t> findResult(const std::string& name) const override
    {
        if (results_.empty())
            return Error{
                Errc::kInvalid,
                "the job keeps no results: INSERT INTO only writes to its sink: read the sink, "
                "or add a CREATE MATERIALIZED VIEW"};
        for (std::size_t i = 0; i < results_.size(); ++i)
            if (name.empty() || lowerCase(results_[i].name) == lowerCase(name)) return i;
        return Error{Errc::kInvalid, "--view " + printable(name)
                                         + ": there is no such materialized view: the job "
                                         + nameAdvice(name, description_.viewNames())};
    }

    ResultContent readResult(std::size_t index, ShardStates states,
                             std::int64_t /*streamTimeMs*/) const override
    {
        ResultContent content;
        const sql::Fields& columns = results_.at(index).view->columns;
        const std::vector<sql::SortKey> order = sql::viewOrder(*results_[index].view);
        std::vector<Cell> cells(columns.size());
        Bytes bytes;
        const auto add = [&](const sql::RowBatch& batch) {
            ByteArena texts;
            const auto retyped = sql::withEnumsAsTexts(batch, *results_[index].view);
            for (std::size_t row = 0; row < batch.size(); ++row) {
                for (std::size_t i = 0; i < cells.size(); ++i)
                    cells[i] = sql::cellOf(batch.columns[i], row, texts);
                bytes.clear();
                sql::appendSortKey(retyped ? *retyped : batch, row, order, bytes);
                const std::size_t keyBytes = bytes.size();
                packCells(bytes, cells);
                const BytesView both = content.packed.store(bytes);
                content.rows.push_back(
                    {both.substr(0, keyBytes), {nullptr, both.substr(keyBytes)}});
            }
        };
        const std::uint32_t stage = results_[index].stage;
        for (const std::unique_ptr<KeyedState>& state : states) {
            content.health.add(askLedger(*state, stage, &sql::FailureLedger::health, {}));
            content.health.skippedRows += state->finalRows().stageCounts().valueErrors;
        }
        for (; !states.empty() && !content.health.isInError(); states.pop_back())
            plan_->compiled(stage).readView(*states.back(), add);
        return content;
    }

private:
    // The node notices an unreadable state by itself.
    template <class Answer>
    Answer askLedger(KeyedState& state, std::uint32_t stage,
                     Answer (sql::FailureLedger::*ask)() const, Answer ifUnreadable) const
    {
        if (!plan_->plan().failsOnErrors() || plan_->compiled(stage).output() == nullptr) return {};
        try {
            EntryStore entries(state);
            return (sql::FailureLedger(entries).*ask)();
        } catch (const StateUnreadable&) {
            return ifUnreadable;
        }
    }

    std::unique_ptr<sql::CompiledPlan> plan_;
    JobDescription description_;
    std::vector<JobResult> results_;
};

}  // namespace

Result<std::unique_ptr<CompiledJob>> makeSqlJob(sql::Plan plan, std::size_t frameOutputBytes)
{
    if (frameOutputBytes == 0) frameOutputBytes = sql::CompiledPlan::kFrameOutputBytes;
    FS_TRY(auto compiled, sql::CompiledPlan::make(std::move(plan), frameOutputBytes));
    return {std::make_unique<CompiledSqlJob>(std::move(compiled))};
}

}  // namespace foreshard
