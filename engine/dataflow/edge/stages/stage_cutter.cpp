#include "engine/dataflow/edge/stages/stage_cutter.h"

#include "engine/common/base/split_mix.h"
#include "engine/common/base/timed_work.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/dataflow/edge/stages/failure_cutter.h"
#include "engine/dataflow/edge/stages/input_portions.h"
#include "engine/dataflow/edge/stages/late_records.h"
#include "engine/dataflow/edge/stages/stage_framer.h"
#include "engine/query/pipeline/batch_codec.h"
#include "engine/query/pipeline/change_rows.h"
#include "engine/query/pipeline/function_stage.h"
#include "engine/query/pipeline/operators/aggregation/partial_groups.h"
#include "engine/query/pipeline/operators/aggregation/sibling_groups.h"
#include "engine/query/pipeline/operators/joins/fan_out.h"
#include "engine/query/pipeline/operators/top_candidates.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/plan_layout.h"
#include "engine/query/pipeline/star_join.h"
#include "engine/query/pipeline/step_growth.h"
#include "engine/query/pipeline/steps/selection.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

// Long runs keep the frames few and the copies sequential. Calls for an aggregate are spread
// evenly instead, so that even the work for one key can be divided.
std::size_t runRowsOf(const sql::Plan& plan, std::size_t index)
{
    constexpr std::size_t kLongRun = 4096;
    const bool spreads = sql::isFunctionStage(plan.stages[index])
                         && std::holds_alternative<sql::GroupOperator>(
                             sql::readerOfFunctions(plan, index).stage.operation);
    return spreads ? 1 : kLongRun;
}

void assignSlotsInRuns(sql::RowBatch& batch, SlotRange range, std::size_t runRows)
{
    FS_CHECK(range.first < range.last);
    std::uint32_t* const slots = batch.slots.materialize(batch.size());
    for (std::size_t first = 0; first < batch.size(); first += runRows) {
        const auto drawn = SplitMix64(batch.origins[first] + first).below(range.last - range.first);
        std::fill_n(slots + first, std::min(runRows, batch.size() - first),
                    range.first + static_cast<std::uint32_t>(drawn));
    }
}

void routeInput(sql::RowBatch& batch, const sql::Plan& plan, std::uint32_t index,
                const sql::StageInput& input)
{
    const sql::Stage& stage = plan.stages[index];
    const SlotRange range = sql::slotsOfPlanStage(plan, index + 1);
    if (!input.key.empty() || (stage.shuffle && stage.steps.empty())
        || !std::holds_alternative<sql::PassOperator>(stage.operation))
        return sql::routeByKey(batch, stage, input, range);
    if (!input.retracts) return assignSlotsInRuns(batch, range, runRowsOf(plan, index));
    // A retraction must reach the shard that has the row.
    sql::assignSlots(batch, sql::allColumns(batch.columns.size()), range.first, range.last);
}

// A few rows of each batch are enough to learn the key of a hot slot.
void nameSomeKeys(const sql::RowBatch& batch, const sql::ColumnList& key, const Sharder& sharder,
                  std::vector<KeyName>& names)
{
    constexpr std::size_t kNamesMax = 8;
    constexpr std::size_t kRowsPerName = 16;
    if (key.empty() || batch.origins.empty()) return;
    SplitMix64 random(batch.origins.front());
    for (std::size_t left = std::min(kNamesMax, batch.size() / kRowsPerName + 1); left > 0;
         --left) {
        const std::size_t row = random.below(batch.size());
        const std::uint32_t slot = batch.slots[row];
        names.push_back({sharder.owners()[slot], slot, sql::keyTextOf(batch, key, row)});
    }
}

bool onlySendsRows(const sql::Stage& stage)
{
    return stage.shuffle && stage.steps.empty()
           && std::holds_alternative<sql::PassOperator>(stage.operation);
}

// Whether the stream time at a row's record decides that the row is late.
bool judgesLateness(const sql::Stage& stage, const sql::StageInput& input)
{
    const auto* const group = std::get_if<sql::GroupOperator>(&stage.operation);
    return input.timeColumn && input.clock == sql::Clock::kEvent && !onlySendsRows(stage)
           && (group == nullptr || !group->partial);
}

bool needsStreamTimes(const sql::Plan& plan, std::size_t index, const sql::StageInput& input)
{
    const sql::Stage& stage = plan.stages[index];
    if (!sql::isFunctionStage(stage)) return judgesLateness(stage, input);
    const sql::FunctionReader reader = sql::readerOfFunctions(plan, index);
    return !stage.shuffle && judgesLateness(reader.stage, reader.input);
}

std::int64_t leastLimitMs(std::span<const std::int64_t> limitsMs, const SourceSet& tables)
{
    std::int64_t ms = kNeverMs;
    for (std::size_t i = 0; i < limitsMs.size(); ++i)
        if (tables[i]) ms = std::min(ms, limitsMs[i]);
    return ms;
}

void setStreamTimes(sql::RowBatch& batch, const RecordColumns& records, std::int64_t limitMs)
{
    std::int64_t* to = batch.watermarks.materialize(batch.size());
    for (const Offset origin : batch.origins)
        *to++ = std::min(records.streamTimes[origin - records.firstOffset], limitMs);
}

// `tables` are those that reach the stage. `records` is null for the rows of a stage.
LateRecords lateRecordsOf(const sql::Plan& plan, const sql::Stage& stage, const SourceSet& tables,
                          const RecordColumns* records, std::span<const std::int64_t> limitsMs)
{
    if (records == nullptr || !plan.failsOnErrors() || !LateRecords::appliesTo(plan, stage))
        return {};
    std::vector<std::int64_t> ofInputs;
    ofInputs.reserve(stage.inputs.size());
    for (const sql::StageInput& input : stage.inputs)
        ofInputs.push_back(input.fromSource
                               ? leastLimitMs(limitsMs, SourceSet(tables).reset(input.from))
                               : kNoTime);
    return {plan, stage, *records, std::move(ofInputs)};
}

Status decodeOutputs(std::span<const StageOutput> outputs, sql::RowBatch& rows,
                     sql::Failures& failures)
{
    std::size_t count = 0;
    for (const StageOutput& output : outputs)
        count += std::min<std::size_t>(output.rows, output.packed.size());
    rows.origins.reserve(count);
    for (sql::Column& column : rows.columns)
        column.type.isText() ? column.texts.reserve(count) : column.cells.reserve(count);
    for (const StageOutput& output : outputs)
        FS_TRY_STATUS(sql::decodeOutput(output.packed, output.rows, rows, failures));
    rows.slots.clear();
    return {};
}

Error withSkipAdvice(const Error& badChange)
{
    return badChange.withAdvice(
        "to resume without such changes, add --on-bad-change skip, or on-bad-change = \"skip\" "
        "to a cluster's settings");
}

// The outputs stay unconfirmed, so the shard reports the fault again after every restart.
Status checkAppliedChanges(const sql::Stage& stage, const sql::RowBatch& rows)
{
    if (sql::changeTableOf(stage) == nullptr) return {};
    for (const BytesView fault : rows.columns.back().texts)
        if (!isNull(fault)) return withSkipAdvice({Errc::kInvalid, printable(Bytes(fault))});
    return {};
}

// A change event may yield two rows, or none. Headers, blank lines and bookmarks are no input.
std::vector<TableCounts> countTables(const sql::Plan& plan, const RecordColumns& records,
                                     std::span<const sql::RowBatch> rows)
{
    std::vector<TableCounts> counts(rows.size());
    for (std::size_t i = 0; i < rows.size(); ++i) {
        const std::vector<std::uint64_t>& origins = rows[i].origins;
        counts[i].accepted = origins.size();
        if (plan.sources[i].envelope == sql::Envelope::kNone) continue;
        for (std::size_t row = 1; row < origins.size(); ++row)
            if (origins[row] == origins[row - 1]) --counts[i].accepted;
        std::uint64_t events = 0;
        for (std::size_t row = 0; row < records.size(); ++row)
            if (records.sources[row] == i && records.isData(row)) ++events;
        counts[i].filtered = events - std::min(events, counts[i].accepted);
    }
    for (std::size_t row = 0; row < std::min(records.size(), records.reasons.stored()); ++row) {
        RecordView record;
        record.reason = records.reasons[row];
        record.raw = records.raw[row];
        TableCounts& table = counts[records.sources[row]];
        if (isFault(record.reason) && !endsInsideLongLine(record)) ++table.rejected;
        if (record.reason == RejectReason::kTombstone) ++table.filtered;
    }
    return counts;
}

}  // namespace

std::vector<SourceSet> tablesOfStages(const sql::Plan& plan)
{
    std::vector<SourceSet> tables(plan.stages.size());
    for (std::size_t i = 0; i < tables.size(); ++i)
        for (const sql::StageInput& input : plan.stages[i].inputs)
            tables[i] |= input.fromSource ? SourceSet().set(input.from) : tables[input.from];
    return tables;
}

Result<StageCutter> StageCutter::make(std::shared_ptr<const sql::Plan> plan,
                                      const StreamSchema& schema, const sql::OpenLookup& open)
{
    StageCutter cutter;
    FS_TRY(cutter.sourceRows_, sql::SourceRows::make(*plan, schema));
    std::map<std::pair<bool, std::size_t>, Input*> lastReaders;
    cutter.inputs_.reserve(plan->stages.size());
    for (const sql::Stage& stage : plan->stages) {
        std::vector<Input>& inputs = cutter.inputs_.emplace_back(stage.inputs.size());
        for (std::size_t i = 0; i < inputs.size(); ++i) {
            const sql::StageInput& input = stage.inputs[i];
            FS_TRY(inputs[i].steps, sql::StepChain::compile(input.steps, open));
            inputs[i].reads = sql::columnsReadBy(input.steps);
            if (!input.isSeed) lastReaders[{input.fromSource, input.from}] = &inputs[i];
        }
    }
    for (const auto& [from, input] : lastReaders)
        input->lastReader = true;
    FS_TRY(auto siblings, sql::SiblingGroups::find(*plan));
    cutter.siblings_ = std::make_shared<std::vector<sql::SiblingGroups>>(std::move(siblings));
    cutter.tables_ = tablesOfStages(*plan);
    cutter.hasLines_ = tablesWithLines(*plan, schema);
    cutter.plan_ = std::move(plan);
    return cutter;
}

bool StageCutter::multiplies(std::optional<std::size_t> stage) const
{
    for (const sql::Stage& reader : plan_->stages)
        for (const sql::StageInput& input : reader.inputs)
            if ((input.fromSource ? !stage : input.from == stage)
                && std::ranges::any_of(input.steps, sql::multipliesRows))
                return true;
    return false;
}

// Even an empty database has records, and no partition may answer before its snapshot.
bool StageCutter::needsSeeds() const
{
    return std::ranges::none_of(plan_->sources, readsDatabaseLog, &sql::SourceTable::options)
           && std::ranges::any_of(plan_->stages, [](const sql::Stage& stage) {
                  return std::ranges::any_of(stage.inputs, &sql::StageInput::isSeed);
              });
}

CutBlock StageCutter::cutSource(ParsedBatch& block, const Routing& routing,
                                std::span<const std::int64_t> limitsMs) const
{
    CutBlock out;
    if (block.records.empty()) {
        out.status = feed(std::vector<sql::RowBatch>(plan_->sources.size()), {}, &block.records, {},
                          routing, out);
        return out;
    }
    std::vector<sql::ValueErrors> unheld(plan_->sources.size());
    std::vector<sql::RowBatch> tables =
        sourceRows_.read(block, stopsAtBadChanges_ ? &out.status : nullptr, unheld);
    if (!out.status.ok()) {
        out.status = withSkipAdvice(out.status.error());
        return out;
    }
    if (routing.timed)
        out.times = plan_->sources.size() > 1 ? accumulateTableTimes(block.records)
                                              : accumulateStreamTimes(block.records);
    out.tables = countTables(*plan_, block.records, tables);
    addSourceFrames(block.records, routing, out);
    const std::vector<sql::Failures> rejected = failuresOfRecords(*plan_, hasLines_, block);
    std::vector<sql::Failures> ofValues(unheld.size());
    for (std::size_t i = 0; plan_->failsOnErrors() && i < unheld.size(); ++i)
        if (unheld[i].count > 0)
            ofValues[i].push_back(sql::failureOf(std::exchange(unheld[i], {})));
    std::vector<sql::Failures> failures;
    for (const sql::Stage& stage : plan_->stages) {
        const SourceSet& reached = tables_[failures.size()];
        sql::Failures& own = failures.emplace_back(failuresFor(stage, true, rejected));
        if (routing.timed && !own.empty()) {
            const auto late = lateRecordsOf(*plan_, stage, reached, &block.records, limitsMs);
            if (!late.isEmpty())
                own = failuresFor(stage, true, failuresOfRecords(*plan_, hasLines_, block, late));
        }
        own.append_range(failuresFor(stage, true, ofValues));
    }
    out.status = feed(std::move(tables), failures, &block.records, limitsMs, routing, out);
    // A table has no count of its own, and the first stage always reads one.
    for (std::size_t i = 0; !out.valueErrors.empty() && i < unheld.size(); ++i)
        out.valueErrors.front().add(unheld[i]);
    return out;
}

CutBlock StageCutter::cutOutputs(std::size_t stage, std::span<const StageOutput> outputs,
                                 const Routing& routing) const
{
    FS_CHECK(stage < plan_->stages.size());
    const TimedWork timed(WorkKind::kShuffle);
    CutBlock out;
    std::vector<sql::RowBatch> rows(plan_->stages.size());
    rows[stage] = sql::RowBatch(plan_->stages[stage].columns);
    std::vector<sql::Failures> failures(plan_->stages.size());
    out.status = decodeOutputs(outputs, rows[stage], failures[stage]);
    if (out.status.ok() && stopsAtBadChanges_)
        out.status = checkAppliedChanges(plan_->stages[stage], rows[stage]);
    if (out.status.ok()) out.status = feed(std::move(rows), failures, nullptr, {}, routing, out);
    return out;
}

Status StageCutter::feed(std::vector<sql::RowBatch> rows, std::span<const sql::Failures> failures,
                         const RecordColumns* records, std::span<const std::int64_t> limitsMs,
                         const Routing& routing, CutBlock& out) const
{
    const bool fromSource = records != nullptr;
    const auto stages = static_cast<std::uint32_t>(plan_->stages.size());
    FS_CHECK(rows.size() == (fromSource ? plan_->sources.size() : plan_->stages.size()));
    out.sharder = routing.sharder;
    out.arrivalMs = routing.arrivalMs;
    out.steps.resize(stages);
    const std::size_t firstFrame = out.frames.size();
    const std::vector<bool> isFed = feedSiblings(rows, records, routing, out);
    for (std::uint32_t index = 0; index < stages; ++index) {
        const sql::Stage& stage = plan_->stages[index];
        out.valueErrors.emplace_back();
        // Failures precede the rows, so that a shard knows of them in time.
        sql::Failures raised =
            fromSource && !failures.empty() ? failures[index] : failuresFor(stage, false, failures);
        if (isFed[index]) {
            addFailureFrames(*plan_, index, std::move(raised), firstFrame, out);
            continue;
        }
        const std::size_t firstOwnFrame = out.frames.size();
        InputPortions portions(stage, fromSource, plan_->failsOnErrors());
        const LateRecords late = lateRecordsOf(*plan_, stage, tables_[index],
                                               routing.timed ? records : nullptr, limitsMs);
        std::uint64_t offered = 0;
        for (std::size_t i = 0; i < stage.inputs.size(); ++i) {
            const sql::StageInput& input = stage.inputs[i];
            if (input.fromSource != fromSource) continue;
            const Input& compiled = inputs_[index][i];
            if (input.isSeed) {
                portions.add(i, compiled.steps, sql::seedRow(records->firstOffset));
            } else if (sql::RowBatch& from = rows[input.from]; !from.origins.empty()) {
                offered += from.size();
                sql::RowBatch own = compiled.lastReader ? std::move(from)
                                    : compiled.reads    ? sql::copyColumns(from, *compiled.reads)
                                                        : from;
                late.mark(own);
                portions.add(i, compiled.steps, std::move(own));
            }
        }
        std::uint64_t kept = 0;
        while (portions.hasMore()) {
            const TimedWork timed(WorkKind::kOperators, index + 1);
            FS_TRY(std::vector<sql::RowBatch> batches, portions.next(routing.arrivalMs));
            kept += cutPortion(index, std::move(batches), records, limitsMs, routing, out);
        }
        sql::ValueContext& totals = portions.totals();
        out.steps[index].add({offered, totals.addedRows, offered + totals.addedRows - kept});
        out.valueErrors.back().add(totals.replacedValues());
        std::ranges::move(totals.failures, std::back_inserter(raised));
        addFailureFrames(*plan_, index, std::move(raised), firstOwnFrame, out);
    }
    return {};
}

std::vector<bool> StageCutter::feedSiblings(const std::vector<sql::RowBatch>& rows,
                                            const RecordColumns* records, const Routing& routing,
                                            CutBlock& out) const
{
    std::vector<bool> isFed(plan_->stages.size());
    for (const sql::SiblingGroups& siblings : *siblings_) {
        if (siblings.input().fromSource != (records != nullptr)) continue;
        const sql::RowBatch& from = rows[siblings.input().from];
        const TimedWork timed(WorkKind::kShuffle);
        siblings.prepare(from, [&](sql::SiblingGroups::Input ready) {
            const auto index = static_cast<std::uint32_t>(ready.stage);
            const sql::StageInput& input = plan_->stages[index].inputs.front();
            isFed[index] = true;
            out.steps[index].add({from.size(), 0, from.size() - ready.kept});
            if (ready.kept == 0) return;
            std::vector<sql::RowBatch> batches;
            routeInput(batches.emplace_back(std::move(ready.rows)), *plan_, index, input);
            nameSomeKeys(batches.front(), input.key, *routing.sharder, out.keys);
            addStageFrames({index + 1, sql::kStageFrameRowsMax}, batches, records, routing, out);
        });
    }
    return isFed;
}

std::uint64_t StageCutter::cutPortion(std::uint32_t index, std::vector<sql::RowBatch> batches,
                                      const RecordColumns* records,
                                      std::span<const std::int64_t> limitsMs,
                                      const Routing& routing, CutBlock& out) const
{
    const TimedWork timed(WorkKind::kShuffle);
    const sql::Stage& stage = plan_->stages[index];
    // A stage that only sends drops the rows that its receiver would drop.
    const sql::Stage* const receiver =
        onlySendsRows(stage) ? sql::soleConsumer(*plan_, index) : nullptr;
    sql::ValueContext values{.errors = out.valueErrors.back()};
    std::uint64_t kept = 0;
    for (std::size_t i = 0; i < batches.size(); ++i) {
        const sql::StageInput& input = stage.inputs[i];
        sql::RowBatch& batch = batches[i];
        if (batch.origins.empty()) continue;
        if (records != nullptr) batch.slots.clear();  // see LateRecords::mark()
        sql::keepTopCandidates(receiver != nullptr ? *receiver : stage, input, batch);
        if (!input.isSeed) {
            kept += batch.size();
            // A partial row from a shuffle counts as all the rows that it stands for.
            out.steps[index].offered += sql::representedRows(stage, input, batch) - batch.size();
        }
        if (records != nullptr && routing.timed && needsStreamTimes(*plan_, index, input))
            setStreamTimes(batch, *records,
                           leastLimitMs(limitsMs, SourceSet(tables_[index]).reset(input.from)));
        sql::preaggregate(stage, input, batch, values);
        out.steps[index].added += batch.size() * (sql::copiesOfInput(stage, input) - 1);
        routeInput(batch, *plan_, index, input);
        nameSomeKeys(batch, input.key, *routing.sharder, out.keys);
    }
    const std::size_t rowsMax =
        sql::isFunctionStage(stage) ? sql::kFunctionFrameRowsMax : sql::kStageFrameRowsMax;
    addStageFrames({index + 1, rowsMax}, batches, records, routing, out);
    out.valueErrors.back() = std::move(values.errors);
    return kept;
}

}  // namespace foreshard
