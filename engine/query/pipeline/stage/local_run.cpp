#include "engine/query/pipeline/stage/local_run.h"

#include "engine/common/model/stage_slots.h"
#include "engine/query/pipeline/operators/sort_key.h"
#include "engine/query/pipeline/output_mode.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/scalar/evaluator.h"
#include "engine/query/pipeline/stage/compiled_plan.h"
#include "engine/query/pipeline/stage/compiled_stage.h"
#include "engine/query/pipeline/stage/view_rows.h"
#include "engine/query/pipeline/star_join.h"
#include "engine/query/state/keyed_state.h"

#include <algorithm>
#include <map>

namespace foreshard::sql {
namespace {

// Rows that own their texts.
struct OwnedRows {
    RowBatch batch;
    ByteArena bytes = {};

    // Goes through the encoding, which checks the column types as the engine does.
    Status append(const RowBatch& rows)
    {
        if (rows.size() == 0) return {};
        BytesView encoded = bytes.store(encodeBatch(rows));
        return decodeBatch(encoded, batch);
    }
};

// The only shard of a stage in a partition.
struct LocalShard {
    std::unique_ptr<KeyedState> state;
    std::vector<StepChain> inputs = {};
    OwnedRows out = {};  // of this block; if the stage has an output, see shardsOfOutput()
    std::int64_t watermarkMs = kNoTime;
    std::vector<Bytes> checkpoints = {};

    Status restore()
    {
        constexpr std::size_t kChainMax = 8;
        if (checkpoints.size() == kChainMax) checkpoints.clear();
        checkpoints.push_back(checkpoints.empty() ? state->packFull() : state->packChanges());
        state = std::make_unique<KeyedState>(state->keyed());
        for (const Bytes& checkpoint : checkpoints)
            FS_TRY_STATUS(state->load(checkpoint));
        static_cast<void>(state->packChanges());  // a state notes deletions after its first pack
        return {};
    }
};

class LocalPipeline final : public LocalRun {
public:
    LocalPipeline(std::shared_ptr<CompiledPlan> pipeline, const LocalOptions& options)
        : pipeline_(std::move(pipeline)), plan_(pipeline_->plan()), options_(options)
    {
    }

    Status prepare(const OpenLookup& open)
    {
        for (std::size_t i = 0; i < plan_.sources.size(); ++i) {
            if (!plan_.sources[i].time) continue;
            FS_TRY(Evaluator time, Evaluator::compile(*plan_.sources[i].time));
            times_.emplace(i, std::move(time));
        }
        for (std::size_t i = 0; i < plan_.stages.size() * options_.partitions; ++i) {
            const Stage& stage = plan_.stages[i / options_.partitions];
            shards_.push_back({std::make_unique<KeyedState>(pipeline_->entries())});
            shards_.back().out.batch = RowBatch(stage.columns);
            for (const StageInput& input : stage.inputs) {
                FS_TRY(StepChain steps, StepChain::compile(input.steps, open));
                shards_.back().inputs.push_back(std::move(steps));
            }
        }
        return {};
    }

    Status feed(std::vector<RowBatch> tables, std::int64_t arrivalMs) override
    {
        arrivalMs_ = std::max(arrivalMs_, arrivalMs);
        wallMs_ = std::max(wallMs_, arrivalMs);
        tables.resize(plan_.sources.size());
        setStreamTimes(tables);
        for (std::uint32_t stage = 1; stage <= plan_.stages.size(); ++stage)
            for (std::size_t partition = 0; partition < options_.partitions; ++partition)
                FS_TRY_STATUS(runStage(stage, partition, tables));
        return {};
    }

    void choosePartition(std::size_t partition) override { reader_ = partition; }

    Status finish() override
    {
        streamTimeMs_ = std::max(streamTimeMs_, latestMs_);
        if (streamTimeMs_ != kNoTime) streamTimeMs_ += plan_.reachMs;
        arrivalMs_ += plan_.reachMs;
        return feed({}, wallMs_);
    }

    Result<std::unique_ptr<LocalRun>> copy(const OpenLookup& open) override
    {
        FS_CHECK(!options_.restores);
        auto other = std::make_unique<LocalPipeline>(pipeline_, options_);
        FS_TRY_STATUS(other->prepare(open));
        for (std::size_t i = 0; i < shards_.size(); ++i) {
            FS_TRY_STATUS(other->shards_[i].state->load(shards_[i].state->packFull()));
            other->shards_[i].watermarkMs = shards_[i].watermarkMs;
        }
        other->streamTimeMs_ = streamTimeMs_;
        other->latestMs_ = latestMs_;
        other->arrivalMs_ = arrivalMs_;
        other->wallMs_ = wallMs_;
        other->lastOrigin_ = lastOrigin_;
        other->ofInputs_ = ofInputs_;
        return {std::move(other)};
    }

    void forgetChanges() override
    {
        for (std::size_t i = 0; i < shards_.size(); ++i)
            shards_[i].out = {RowBatch(plan_.stages[i / options_.partitions].columns)};
    }

    const RowBatch& changes(std::size_t output) const override
    {
        return shardsOfOutput(output).front().out.batch;
    }

    RowBatch rows(std::size_t output) const override
    {
        const Output& view = plan_.outputs.at(output);
        OwnedRows all{RowBatch(view.columns)};
        const auto stage = std::ranges::find(plan_.stages, std::optional(output), &Stage::output);
        const CompiledStage& compiled =
            pipeline_->compiled(static_cast<std::uint32_t>(stage - plan_.stages.begin() + 1));
        for (const LocalShard& shard : shardsOfOutput(output))
            compiled.readView(*shard.state, [&all](const RowBatch& some) {
                const Status appended = all.append(some);
                FS_CHECK(appended.ok());
            });
        returnedTexts_.join(std::move(all.bytes));
        if (!view.retracts && view.order.empty()) return std::move(all.batch);
        const std::vector<SortKey> order = viewOrder(view);
        std::vector<std::uint32_t> sorted = allRows(all.batch.size());
        std::vector<Bytes> keys(sorted.size());
        for (const std::uint32_t row : sorted)
            appendSortKey(all.batch, row, order, keys[row]);
        std::ranges::sort(sorted, {}, [&keys](std::uint32_t row) { return BytesView(keys[row]); });
        return all.batch.select(sorted);
    }

    ValueErrors errors() const override { return {total().valueErrors, total().firstError}; }
    std::uint64_t late() const override { return total().late; }
    std::uint64_t unmatched() const override { return total().unmatched; }
    std::uint64_t entries() const override { return total().stateEntries; }

private:
    std::span<const LocalShard> shardsOf(std::size_t stage) const
    {
        return std::span(shards_).subspan(stage * options_.partitions, options_.partitions);
    }

    // The first has the changes of all blocks and partitions.
    std::span<const LocalShard> shardsOfOutput(std::size_t output) const
    {
        const auto stage = std::ranges::find(plan_.stages, std::optional(output), &Stage::output);
        FS_CHECK(stage != plan_.stages.end());
        return shardsOf(static_cast<std::size_t>(stage - plan_.stages.begin()));
    }

    StageFigures total() const
    {
        StageFigures all = ofInputs_;
        for (const LocalShard& shard : shards_)
            addStageFigures(all, stageFiguresOf(*shard.state));
        return all;
    }

    // Without cells if the table has no event time.
    Column timesOf(std::size_t source, const RowBatch& rows) const
    {
        const SourceTable& table = plan_.sources[source];
        if (rows.size() == 0 || (!table.time && !table.timeColumn)) return Column{};
        if (table.timeColumn) return rows.columns[*table.timeColumn];
        ValueContext values;
        return times_.at(source).evaluate(rows, values);
    }

    void setStreamTimes(std::vector<RowBatch>& tables)
    {
        std::map<std::uint64_t, std::int64_t> byOrigin;
        for (std::size_t i = 0; i < tables.size(); ++i) {
            const Column times = timesOf(i, tables[i]);
            for (std::size_t row = 0; row < tables[i].size(); ++row) {
                auto& ms = byOrigin.try_emplace(tables[i].origins[row], kNoTime).first->second;
                if (times.cells.empty()) continue;
                const std::int64_t ownMs = times.millisAt(row);
                latestMs_ = std::max(latestMs_, ownMs);
                ms = std::max(ms, options_.hasStreamTimes ? tables[i].watermarks[row] : ownMs);
            }
        }
        firstOrigin_ = byOrigin.empty() ? lastOrigin_ : byOrigin.begin()->first;
        for (auto& [origin, ms] : byOrigin) {
            ms = streamTimeMs_ = std::max(streamTimeMs_, ms);
            lastOrigin_ = origin;
        }
        for (RowBatch& table : tables)
            for (std::size_t row = 0; row < table.size(); ++row)
                table.watermarks.set(row, byOrigin.at(table.origins[row]));
    }

    std::int64_t watermarkOf(const Stage& stage) const
    {
        std::int64_t least = kNeverMs;
        for (const StageInput& input : stage.inputs) {
            std::int64_t ms =
                input.fromSource ? streamTimeMs_ : shardsOf(input.from)[0].watermarkMs;
            if (input.clock == Clock::kArrival) ms = arrivalMs_;
            if (input.clock == Clock::kWall) ms = wallMs_;
            least = std::min(least, ms == kNoTime ? ms : ms - input.delayMs);
        }
        return least;
    }

    RowBatch rowsFor(const StageInput& input, std::size_t partition,
                     const std::vector<RowBatch>& tables) const
    {
        if (input.isSeed) return partition == reader_ ? seedRow(firstOrigin_) : RowBatch();
        if (input.fromSource) return partition == reader_ ? tables[input.from] : RowBatch();
        const Stage& from = plan_.stages[input.from];
        if (!from.shuffle) return shardsOf(input.from)[partition].out.batch;
        RowBatch rows(from.columns);
        for (const LocalShard& sender : shardsOf(input.from)) {
            const std::vector<std::uint64_t> hashes = hashRows(sender.out.batch, *from.shuffle);
            for (std::uint32_t row = 0; row < hashes.size(); ++row)
                if (from.broadcasts
                    || partitionOfHash(hashes[row], options_.partitions) == partition)
                    rows.append(sender.out.batch, {&row, 1});
        }
        return rows;
    }

    Status runStage(std::uint32_t number, std::size_t partition,
                    const std::vector<RowBatch>& tables)
    {
        const CompiledStage& compiled = pipeline_->compiled(number);
        const Stage& stage = compiled.stage();
        const std::size_t first = (number - 1) * options_.partitions;
        LocalShard& shard = shards_[first + partition];
        OwnedRows& out = stage.output ? shards_[first].out : shard.out;
        const SlotRange slots =
            slotsOfStage(number, static_cast<std::uint32_t>(plan_.stages.size()));
        ValueContext values;
        StageFrame frame{{}, kNoTime, shard.watermarkMs};
        for (std::size_t i = 0; i < stage.inputs.size(); ++i) {
            const StageInput& input = stage.inputs[i];
            RowBatch rows = rowsFor(input, partition, tables);
            if (rows.size() > 0) FS_TRY_STATUS(shard.inputs[i].run(rows, values, arrivalMs_));
            OwnedRows checked{RowBatch(input.columns)};
            FS_TRY_STATUS(checked.append(rows).during("compute the input of stage " + stage.name));
            routeByKey(checked.batch, stage, input, slots);
            frame.inputs.push_back(std::move(checked.batch));
            values.texts.join(std::move(checked.bytes));
        }
        const ValueErrors errors = values.replacedValues();
        addStageFigures(ofInputs_, {.valueErrors = errors.count, .firstError = errors.first});
        if (!stage.output) shard.out = {RowBatch(stage.columns)};
        shard.watermarkMs = std::max(shard.watermarkMs, watermarkOf(stage));
        FS_TRY_STATUS(applyFrame(compiled, shard, std::move(frame), out));
        while (EntryStore(*shard.state).nextDue(shard.watermarkMs) != nullptr)
            FS_TRY_STATUS(applyFrame(compiled, shard, {{}, kNoTime, shard.watermarkMs}, out));
        return {};
    }

    Status applyFrame(const CompiledStage& compiled, LocalShard& shard, StageFrame frame,
                      OwnedRows& out) const
    {
        FrameHeader header;
        header.lastOffset = lastOrigin_;
        header.eventTimeMs = shard.watermarkMs;
        header.wallMs = wallMs_;
        header.timers = std::min(options_.timersPerFrame, kAllTimers);
        FS_TRY_STATUS(out.append(compiled.run(*shard.state, std::move(frame), header).rows)
                          .during("compute the output of stage " + compiled.stage().name));
        return options_.restores ? shard.restore() : Status{};
    }

    std::shared_ptr<CompiledPlan> pipeline_;
    const Plan& plan_;
    LocalOptions options_;
    std::vector<LocalShard> shards_;          // by stage, then by partition
    std::map<std::size_t, Evaluator> times_;  // of the tables whose time is computed
    std::size_t reader_ = 0;
    std::int64_t streamTimeMs_ = kNoTime;
    std::int64_t latestMs_ = kNoTime;
    std::int64_t arrivalMs_ = 0;
    std::int64_t wallMs_ = 0;
    std::uint64_t firstOrigin_ = 0;  // of the current block
    std::uint64_t lastOrigin_ = 0;
    StageFigures ofInputs_;
    mutable ByteArena returnedTexts_;
};

}  // namespace

Result<std::unique_ptr<LocalRun>> LocalRun::start(const Plan& plan, const OpenLookup& open,
                                                  const LocalOptions& options)
{
    FS_CHECK(options.partitions > 0 && options.timersPerFrame > 0);
    Plan asViews = plan;
    asViews.onError = OnError::kSkip;
    for (Output& output : asViews.outputs)
        output.materialized = true;
    FS_TRY(auto pipeline, CompiledPlan::make(std::move(asViews), options.frameOutputBytes));
    auto run = std::make_unique<LocalPipeline>(std::move(pipeline), options);
    FS_TRY_STATUS(run->prepare(open));
    return {std::move(run)};
}

}  // namespace foreshard::sql
