#include "engine/server/backup/table_rewind.h"

#include "engine/common/base/partition_share.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/model/cluster.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/directory/sink_output.h"
#include "engine/job/edit/saved_rows.h"
#include "engine/query/pipeline/operators/stage_operator.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/star_join.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/query/pipeline/table/output_rows.h"

#include <algorithm>

namespace foreshard {
namespace {

// Keys that depend on the clock, a lookup or the order of arrival could count a record twice.
bool repeatsItsKeys(const sql::Plan& plan, const sql::Stage& stage)
{
    const auto isRepeatable = [&plan](const sql::StageInput& input) {
        return input.clock == sql::Clock::kEvent
               && std::ranges::all_of(input.steps, sql::usesOnlyItsInput)
               && (input.fromSource || repeatsItsKeys(plan, plan.stages[input.from]));
    };
    // Such a stage enforces a declared key: the order decides only which row a key gets.
    const auto* const top = std::get_if<sql::TopOperator>(&stage.operation);
    const bool keepsOnePerKey =
        top != nullptr && top->limit == 1 && stage.output && stage.steps.empty()
        && stage.inputs.front().key == plan.outputs[*stage.output].primaryKey;
    const bool ignoresOrder =
        keepsOnePerKey || std::holds_alternative<sql::PassOperator>(stage.operation)
        || std::holds_alternative<sql::GroupOperator>(stage.operation) || sql::isJoinStage(stage);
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

// The rows as outputs of one shard, which is right for a table with a key.
Result<std::vector<OutputBatch>> savedRowsOf(const SavedJob& job, const StreamSchema& schema,
                                             const SinkOutput& rows)
{
    FS_TRY(const std::unique_ptr<CompiledJob> compiled, compileJob(schema));
    FS_TRY(const JobDescription description, describeJob(schema));
    FS_TRY(const sql::Plan plan, sql::decodePlan(description.storedPlan));
    std::vector<SavedPartition> partitions;
    for (std::size_t i = 0; i < job.folders.size(); ++i) {
        FS_TRY(SavedPartition saved, SavedPartition::open(*job.disks[i], job.folders[i]));
        partitions.push_back(std::move(saved));
    }
    const sql::Output& output = plan.outputs[plan.stages[rows.stage - 1].output.value_or(0)];
    std::vector<OutputBatch> batches;
    const auto pack = [&](const sql::RowBatch& some) {
        OutputPacker packer;
        sql::packSinkRows(output, some, packer);
        OutputBatch& batch = batches.emplace_back();
        batch.columns = rows.layout.cellLines();
        batch.rows = packer.count();
        batch.packed = packer.take();
        return Status{};
    };
    FS_TRY_STATUS(sql::readSavedRows(*compiled, plan, rows.stage - 1, partitions, pack));
    return batches;
}

// Deletes the job's rows, and gives each partition the progress of the backup.
Result<std::vector<TableWriter>> beginRewrite(const SavedJob& job, const RestoreFacts& facts,
                                              const SinkUri& table, const SinkOutput& rows,
                                              std::unique_ptr<Store>& rewrite)
{
    std::vector<TableWriter> writers(facts.partitions.size());
    for (std::uint32_t i = 0; i < writers.size(); ++i) {
        auto& [store, progress] = writers[i];
        FS_TRY(store, makeRewritingStore(job.sinkOf(table, i), rows.layout, rewrite));
        FS_TRY_STATUS(store->read());
        FS_TRY_STATUS(store->begin(Clearing::kRows));
        progress = {partitionStream(sinkClusterOf(facts.stream), i), SystemRandom().next() | 1U};
        for (const auto& [id, shard] : facts.partitions[i].shards)
            if (shard.stage == rows.stage && shard.lastN > 0) progress.frames[id] = shard.lastN;
        FS_TRY_STATUS(writers[i].commit({}));
    }
    return writers;
}

}  // namespace

bool convergesByKey(const sql::Plan& plan, const sql::Stage& stage)
{
    return stage.output && repeatsItsKeys(plan, stage)
           && neverDeletesKeys(stage, plan.outputs[*stage.output].primaryKey);
}

bool canRewriteFromBackup(const sql::Plan& plan, const sql::Stage& stage)
{
    return stage.output && !plan.outputs[*stage.output].primaryKey.empty()
           && sql::canReadSavedRows(plan, stage);
}

Status rewriteTable(const SavedJob& job, const RestoreFacts& facts, const SinkUri& table)
{
    FS_TRY(const StreamSchema schema, schemaOf(*job.disks.front(), job.folders.front()));
    FS_TRY(const SinkOutput rows, sinkOutputOf(schema, table.output));
    FS_TRY(const std::vector<OutputBatch> batches, savedRowsOf(job, schema, rows));
    std::unique_ptr<Store> rewrite;
    FS_TRY(std::vector<TableWriter> writers, beginRewrite(job, facts, table, rows, rewrite));
    TableWriter& first = writers.front();
    for (const OutputBatch& batch : batches)
        FS_TRY_STATUS(first.commit({&batch, 1}));
    // Other partitions may delete all these rows, which must not look like an emptied table.
    if (writers.size() > 1)
        std::erase_if(first.progress.marks, [](auto& mark) { return mark.first != kRefusedMark; });
    FS_TRY_STATUS(first.commit({}));
    return rewrite->endRewrite(true);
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
