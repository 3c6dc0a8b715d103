#include "engine/server/backup/table_rewind.h"

#include "engine/common/base/partition_share.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/model/cluster.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/connectors/sink/partition_sink.h"
#include "engine/dataflow/edge/stages/stage_progress.h"
#include "engine/dataflow/node/output_core.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/directory/sink_check.h"
#include "engine/job/directory/sink_output.h"
#include "engine/job/generation/saved_partition.h"
#include "engine/query/pipeline/operators/stage_operator.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/storage/control_log/assignment_core.h"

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
    SavedPartition saved;
    std::unique_ptr<Store> store;
    StoreProgress progress;
    ShardFrames ends = {};  // of the output's shards in the backup

    bool isAhead(const ShardFrames::value_type& frame) const
    {
        const auto end = ends.find(frame.first);
        return end != ends.end() ? frame.second > end->second
                                 : frame.first >= nextShard(saved.control().assignment);
    }

    Status commit(std::span<const OutputBatch> batches)
    {
        ++progress.commits;
        return store->commit(batches, progress);
    }
};

class TableRewind {
public:
    TableRewind(const CompiledJob& job, const sql::Plan& plan, SinkOutput rows)
        : job_(job), plan_(plan), rows_(std::move(rows))
    {
    }

    // Whether the table is ahead, and has all that the backup takes for delivered.
    Result<bool> open(const SavedJob& saved, const SinkUri& sink)
    {
        const std::uint64_t cluster = sinkClusterOf(saved.sinkStream);
        for (std::uint32_t i = 0; i < saved.folders.size(); ++i) {
            const SinkUri own = saved.partitions == 0 ? sink : sinkOfPartition(sink, cluster, i);
            FS_TRY(SavedPartition state, SavedPartition::open(*saved.disks[i], saved.folders[i]));
            FS_TRY(const bool isOwn, addWriter(std::move(state), own, partitionStream(cluster, i)));
            if (!isOwn) return false;
        }
        const auto isAhead = [](const TableWriter& one) {
            return std::ranges::any_of(one.progress.frames,
                                       std::bind_front(&TableWriter::isAhead, &one));
        };
        return std::ranges::any_of(writers_, isAhead) ? hasConfirmedRows() : false;
    }

    // The progress changes last, so that a repetition still finds the table ahead.
    Status run()
    {
        const bool updatesRows = plan_.stages[rows_.stage - 1].retracts;
        for (TableWriter& writer : writers_) {
            writer.progress.writer = SystemRandom().next() | 1U;
            if (updatesRows) FS_TRY_STATUS(writeSavedRows(writer));
        }
        for (TableWriter& writer : writers_) {
            ShardFrames& frames = writer.progress.frames;
            for (const auto& [shard, end] : writer.ends)
                if (updatesRows || frameOf(frames, shard) > end) frames[shard] = end;
            std::erase_if(frames, [&writer](const auto& one) {
                return one.second == 0 || writer.isAhead(one);
            });
            FS_TRY_STATUS(writer.commit({}));
        }
        return {};
    }

private:
    Result<bool> addWriter(SavedPartition saved, const SinkUri& sink, std::uint64_t stream)
    {
        FS_TRY(std::unique_ptr<Store> store, makeStore(sink, rows_.layout));
        FS_TRY_STATUS(store->connect());
        FS_TRY(const std::string text, store->read());
        if (text.empty()) return false;
        FS_TRY(StoreProgress progress, parseProgress(text));
        if (progress.stream != stream) return false;
        FS_TRY_STATUS(store->compare(progress));
        FS_TRY(StageProgress logged,
               decodeProgress(saved.position().stageProgress, plan_.stages.size()));
        TableWriter writer{std::move(saved), std::move(store), std::move(progress)};
        for (const auto& [id, shard] : writer.saved.control().assignment.shards)
            if (shard.stage == rows_.stage) writer.ends[id] = logged.shards[id].lastN;
        writers_.push_back(std::move(writer));
        return true;
    }

    // Not so if an edit has refilled the table from other shards.
    Result<bool> hasConfirmedRows() const
    {
        bool sharesAShard = false;
        for (const TableWriter& writer : writers_) {
            FS_TRY_STATUS(writer.saved.checkComplete());
            for (const auto& [shard, end] : writer.ends) {
                KeyedState state(job_.keyed());
                Bytes pending;
                FS_TRY_STATUS(writer.saved.load(job_, shard, state, &pending));
                OutputCore outputs(SinkMode::kCommitted, 0);
                FS_TRY_STATUS(outputs.load(pending));
                if (frameOf(writer.progress.frames, shard) < outputs.floor()) return false;
                sharesAShard = sharesAShard || writer.progress.frames.contains(shard);
            }
        }
        return sharesAShard;
    }

    // The job writes no row whose value returns to that of the backup within a round.
    Status writeSavedRows(TableWriter& writer) const
    {
        for (const auto& [shard, end] : writer.ends) {
            KeyedState state(job_.keyed());
            FS_TRY_STATUS(writer.saved.load(job_, shard, state));
            FS_TRY(PackedOutput rows, job_.resultsForSink(state, rows_.stage, rows_.layout, 0));
            OutputBatch batch;
            batch.shard = shard;
            batch.n = end;
            batch.columns = rows_.layout.cellLines();
            batch.rows = rows.rows;
            batch.packed = std::move(rows.packed);
            FS_TRY_STATUS(writer.commit({&batch, 1}));
        }
        return {};
    }

    const CompiledJob& job_;
    const sql::Plan& plan_;
    SinkOutput rows_;
    std::vector<TableWriter> writers_;
};

}  // namespace

Status rewindKeyedTables(const SavedJob& job, const std::vector<SinkUri>& sinks, const LogSink& log)
{
    FS_TRY(const StreamSchema schema, schemaOf(*job.disks.front(), job.folders.front()));
    FS_TRY(const JobDescription description, describeJob(schema));
    if (description.storedPlan.empty() || job.sinkStream == 0) return {};
    FS_TRY(const sql::Plan plan, sql::decodePlan(description.storedPlan));
    FS_TRY(const std::unique_ptr<CompiledJob> compiled, compileJob(schema));
    for (const SinkUri& sink : sinks) {
        if (!holdsResults(sink) || isNewSinkFile(sink)) continue;
        FS_TRY(SinkOutput rows, sinkOutputOf(schema, sink.output));
        const sql::Stage& stage = plan.stages[rows.stage - 1];
        if (!stage.output || !repeatsItsKeys(plan, stage)
            || !neverDeletesKeys(stage, plan.outputs[*stage.output].primaryKey))
            continue;
        const std::string name = "sink " + sink.uri;
        TableRewind rewind(*compiled, plan, std::move(rows));
        // The server may be reachable only from the workers, which refuse a table that is ahead.
        const Result<bool> isAhead = rewind.open(job, sink);
        if (!isAhead.ok())
            log(LogLevel::kWarning,
                name + " was not compared with the backup: " + isAhead.error().message);
        if (!isAhead.ok() || !*isAhead) continue;
        FS_TRY_STATUS(rewind.run().during(name));
        log(LogLevel::kWarning, name + " is ahead of the backup: no row is deleted, and the job "
"writes the newer rows again by their keys");
    }
    return {};
}

}  // namespace foreshard
