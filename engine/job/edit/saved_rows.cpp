#include "engine/job/edit/saved_rows.h"

#include "engine/dataflow/edge/stages/stage_progress.h"
#include "engine/dataflow/node/output_core.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/stage/compiled_stage.h"
#include "engine/query/pipeline/stage/held_changes.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

class RowMultiset {
public:
    void apply(const RowBatch& changes) { add(changes, 1); }
    void undo(const RowBatch& changes) { add(changes, -1); }

    Status forEachBatch(const Fields& columns, const std::function<Status(RowBatch&)>& take) const
    {
        constexpr std::size_t kBatchRows = 4096;
        RowBatch rows(columns);
        for (const auto& [row, copies] : copies_) {
            if (copies < 0)
                return Error{Errc::kCorrupt, "the saved states of two stages do not match"};
            for (std::int64_t copy = 0; copy < copies; ++copy) {
                BytesView packed = row;
                unpackRow(packed, rows.columns);
                rows.endRow(false, 0, 0);
            }
            if (rows.size() < kBatchRows) continue;
            FS_TRY_STATUS(take(rows));
            rows = RowBatch(columns);
        }
        return rows.size() > 0 ? take(rows) : Status{};
    }

private:
    void add(const RowBatch& changes, std::int64_t sign)
    {
        const ColumnList columns = allColumns(changes.columns.size());
        for (std::size_t row = 0; row < changes.size(); ++row) {
            Bytes packed;
            packRow(changes, row, columns, packed);
            copies_[std::move(packed)] += changes.retracts[row] != 0 ? -sign : sign;
        }
    }

    std::map<Bytes, std::int64_t> copies_;
};

const Output* outputOfStage(const Plan& plan, const Stage& stage)
{
    return stage.output ? &plan.outputs[*stage.output] : nullptr;
}

// Whether the operator's current rows follow from the current rows of its inputs.
bool ignoresHistory(const Stage& stage)
{
    if (stage.ttlMs != 0) return false;
    const auto* const join = std::get_if<JoinOperator>(&stage.operation);
    if (join == nullptr) return std::holds_alternative<PassOperator>(stage.operation);
    return !join->isTemporal && !join->lowerMs && !join->upperMs && join->ttlMs == 0;
}

Error savedWhileBusy(const Stage& stage)
{
    return {Errc::kBusy, "stage " + stage.name + " was saved during a large output"};
}

// The later stages have not received the outputs after frame `loggedN`.
Status undoUnloggedOutputs(const Stage& stage, BytesView pending, FrameNo loggedN,
                           RowMultiset& rows)
{
    OutputCore outputs(SinkMode::kCommitted, 0, UINT64_MAX);
    FS_TRY_STATUS(outputs.load(pending));
    outputs.takenFromOther(loggedN);
    outputs.checkpointed(outputs.last());
    while (const OutputCore::Pending* const output = outputs.next({})) {
        RowBatch changes(stage.columns);
        BytesView packed = output->packed;
        FS_TRY_STATUS(decodeBatch(packed, changes));
        rows.undo(changes);
    }
    return {};
}

struct SavedStages {
    // As the stage's readers or sinks know them.
    Result<RowMultiset> rowsOf(std::size_t index) const
    {
        const Stage& stage = plan.stages[index];
        CompiledStage compiled(stage, outputOfStage(plan, stage), SIZE_MAX);
        FS_TRY_STATUS(compiled.compile(nullptr));
        RowMultiset rows;
        if (!compiled.hasRows()) FS_TRY_STATUS(recompute(stage, rows));
        for (const SavedPartition& saved : partitions) {
            FS_TRY_STATUS(saved.checkComplete());
            for (const auto& [id, shard] : saved.control().assignment.shards)
                if (shard.stage == index + 1) FS_TRY_STATUS(addShard(compiled, saved, id, rows));
        }
        return rows;
    }

    Status addShard(const CompiledStage& compiled, const SavedPartition& saved, ShardId shard,
                    RowMultiset& rows) const
    {
        const Stage& stage = compiled.stage();
        KeyedState state(job.keyed());
        Bytes pending;
        FS_TRY_STATUS(saved.load(job, shard, state, stage.output ? nullptr : &pending));
        if (EntryStore(state).nextDue(kNoTime) != nullptr) return savedWhileBusy(stage);
        if (compiled.hasRows()) {
            compiled.readRows(state, [&rows](const RowBatch& some) { rows.apply(some); });
        } else {
            EntryStore entries(state);
            RowBatch held(stage.columns);
            ValueContext values;
            HeldChanges(entries, true).takeAll(held, values);
            rows.undo(held);
        }
        FS_TRY(StageProgress logged,
               decodeProgress(saved.position().stageProgress, plan.stages.size()));
        return undoUnloggedOutputs(stage, pending, logged.shards[shard].outputN, rows);
    }

    Status recompute(const Stage& stage, RowMultiset& rows) const
    {
        CompiledStage compiled(stage, nullptr, SIZE_MAX);
        FS_TRY_STATUS(compiled.compile(nullptr));
        KeyedState state(job.keyed());
        for (std::size_t i = 0; i < stage.inputs.size(); ++i) {
            const StageInput& input = stage.inputs[i];
            FS_TRY(const StepChain steps, StepChain::compile(input.steps));
            FS_TRY(const RowMultiset earlier, rowsOf(input.from));
            const auto feed = [&](RowBatch& batch) -> Status {
                ValueContext values;
                FS_TRY_STATUS(steps.run(batch, values));
                if (batch.size() == 0) return {};
                assignSlots(batch, input.key, 0, 1);
                StageFrame frame;
                for (const StageInput& one : stage.inputs)
                    frame.inputs.emplace_back(one.columns);
                frame.inputs[i] = std::move(batch);
                rows.apply(compiled.run(state, std::move(frame), {}).rows);
                return {};
            };
            FS_TRY_STATUS(earlier.forEachBatch(plan.stages[input.from].columns, feed));
        }
        return {};
    }

    const CompiledJob& job;
    const Plan& plan;
    std::span<const SavedPartition> partitions;
};

}  // namespace

bool canReadSavedRows(const Plan& plan, const Stage& stage)
{
    if (!stage.retracts) return false;
    if (CompiledStage(stage, outputOfStage(plan, stage), SIZE_MAX).hasRows()) return true;
    return ignoresHistory(stage) && std::ranges::all_of(stage.inputs, [&](const StageInput& input) {
               return !input.fromSource && std::ranges::all_of(input.steps, usesOnlyItsInput)
                      && canReadSavedRows(plan, plan.stages[input.from]);
           });
}

bool usesOnlyItsInput(const Step& step)
{
    return !std::holds_alternative<ArrivalStep>(step) && !std::holds_alternative<LookupStep>(step);
}

Status readSavedRows(const CompiledJob& job, const Plan& plan, std::size_t stageIndex,
                     std::span<const SavedPartition> partitions,
                     const std::function<Status(RowBatch&)>& take)
{
    const SavedStages stages{job, plan, partitions};
    FS_TRY(const RowMultiset rows, stages.rowsOf(stageIndex));
    return rows.forEachBatch(plan.stages[stageIndex].columns, take);
}

}  // namespace foreshard::sql
