#include "engine/server/backup/table_rewind.h"

#include "engine/common/env/real/system_random.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/directory/sink_output.h"
#include "engine/job/generation/saved_partition.h"
#include "engine/query/pipeline/operators/stage_operator.h"

#include <algorithm>

namespace foreshard {
namespace {

bool usesOnlyItsInput(const sql::Step& step)
{
    return !std::holds_alternative<sql::ArrivalStep>(step)
           && !std::holds_alternative<sql::LookupStep>(step);
}

// Keys that depend on the clock, a lookup or the order of arrival could count a record twice.
bool repeatsItsKeys(const sql::Plan& plan, const sql::Stage& stage)
{
    const auto isRepeatable = [&plan](const sql::StageInput& input) {
        return input.clock == sql::Clock::kEvent
               && std::ranges::all_of(input.steps, usesOnlyItsInput)
               && (input.fromSource || repeatsItsKeys(plan, plan.stages[input.from]));
    };
    // Such a stage enforces a declared key: the order decides only which row a key gets.
    const auto* const top = std::get_if<sql::TopOperator>(&stage.operation);
    const bool keepsOnePerKey =
        top != nullptr && top->limit == 1 && stage.output && stage.steps.empty()
        && stage.inputs.front().key == plan.outputs[*stage.output].primaryKey;
    const bool ignoresOrder = keepsOnePerKey
                              || std::holds_alternative<sql::PassOperator>(stage.operation)
                              || std::holds_alternative<sql::GroupOperator>(stage.operation)
                              || std::holds_alternative<sql::JoinOperator>(stage.operation);
    return ignoresOrder && stage.ttlMs == 0 && std::ranges::all_of(stage.inputs, isRepeatable);
}

// A key that is inserted and deleted within one round is never written, so only a table whose keys
// are never deleted loses all traces of another run over the same input.
bool neverDeletesKeys(const sql::Stage& stage, sql::ColumnList key)
{
    if (key.empty() || !stage.retracts) return !key.empty();
    if (!sql::viewsItsState(stage) || std::ranges::any_of(stage.inputs, &sql::StageInput::retracts))
        return false;
    for (auto step = stage.steps.rbegin(); step != stage.steps.rend(); ++step) {
        const auto* const project = std::get_if<sql::ProjectStep>(&*step);
        if (project == nullptr) return false;
        for (std::size_t& column : key) {
            if (project->columns[column].kind != sql::Scalar::Kind::kColumn) return false;
            column = static_cast<std::size_t>(project->columns[column].cell);
        }
    }
    return std::ranges::max(key) < stage.inputs.front().key.size();
}

// One partition's share of a table.
struct TableWriter {
    std::unique_ptr<Store> store;
    StoreProgress progress;

    Status commit(std::span<const OutputBatch> batches)
    {
        ++progress.commits;
        return store->commit(batches, progress);
    }
};

Result<TableWriter> openTableWriter(const SinkUri& sink, const OutputLayout& layout)
{
    FS_TRY(std::unique_ptr<Store> store, makeStore(sink, layout));
    FS_TRY_STATUS(store->connect());
    FS_TRY(const std::string text, store->read());
    FS_TRY(StoreProgress progress, parseProgress(text));
    FS_TRY_STATUS(store->compare(progress));
    progress.writer = SystemRandom().next() | 1U;
    return TableWriter{std::move(store), std::move(progress)};
}

// The job writes no row whose value returns to that of the backup within a round.
Status writeSavedRows(const CompiledJob& job, const SinkOutput& rows, const SavedPartition& saved,
                      TableWriter& writer)
{
    for (const auto& [id, shard] : saved.control().assignment.shards) {
        if (shard.stage != rows.stage) continue;
        KeyedState state(job.keyed());
        FS_TRY(const SavedShard end, saved.load(job, id, state));
        FS_TRY(PackedOutput packed, job.resultsForSink(state, rows.stage, rows.layout, 0));
        OutputBatch batch;
        batch.shard = id;
        batch.n = end.lastN;
        batch.columns = rows.layout.cellLines();
        batch.rows = packed.rows;
        batch.packed = std::move(packed.packed);
        FS_TRY_STATUS(writer.commit({&batch, 1}));
    }
    return {};
}

}  // namespace

bool convergesByKey(const sql::Plan& plan, const sql::Stage& stage)
{
    return stage.output && repeatsItsKeys(plan, stage)
           && neverDeletesKeys(stage, plan.outputs[*stage.output].primaryKey);
}

Status rewindTable(const SavedJob& job, const RestoreFacts& facts, const RestoreFacts::Sink& table)
{
    FS_TRY(const StreamSchema schema, schemaOf(*job.disks.front(), job.folders.front()));
    FS_TRY(const std::unique_ptr<CompiledJob> compiled, compileJob(schema));
    FS_TRY(const SinkOutput rows, sinkOutputOf(schema, table.uri.output));
    std::map<std::uint32_t, TableWriter> writers;
    for (std::uint32_t i = 0; i < table.parts.size(); ++i) {
        if (table.parts[i].stream == 0) continue;
        FS_TRY(writers[i], openTableWriter(job.sinkOf(table.uri, i), rows.layout));
        if (!table.retracts || i >= job.folders.size()) continue;
        FS_TRY(const SavedPartition saved, SavedPartition::open(*job.disks[i], job.folders[i]));
        FS_TRY_STATUS(saved.checkComplete());
        FS_TRY_STATUS(writeSavedRows(*compiled, rows, saved, writers[i]));
    }
    // The progress changes last, so that a repetition still finds the table ahead.
    for (auto& [partition, writer] : writers) {
        const SavedOutputs saved = facts.outputsOf(partition);
        ShardFrames& frames = writer.progress.frames;
        for (const auto& [id, shard] : saved.shards)
            if (shard.stage == rows.stage && (table.retracts || frameOf(frames, id) > shard.lastN))
                frames[id] = shard.lastN;
        std::erase_if(frames, [&saved](const auto& one) {
            return one.second == 0 || saved.isAfterBackup(one.first, one.second);
        });
        FS_TRY_STATUS(writer.commit({}));
    }
    return {};
}

}  // namespace foreshard
