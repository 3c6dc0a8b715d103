#include "engine/server/backup/sink_match.h"

#include "engine/connectors/drivers/sinks.h"
#include "engine/connectors/sink/sink_file.h"
#include "engine/job/directory/sink_output.h"
#include "engine/storage/control_log/assignment_core.h"

namespace foreshard {
namespace {

Result<SinkContent> readFileSink(const SinkUri& sink)
{
    PosixDisk disk;
    const Result<Bytes> bytes = disk.readWhole(sinkProgressPath(sink.target));
    if (!bytes.ok() && bytes.error().code == Errc::kNotFound) return SinkContent{};
    if (!bytes.ok()) return bytes.error();
    FS_TRY(const SinkProgress progress, parseSinkProgress(*bytes));
    const auto file = disk.open(sink.target, OpenMode::kRead);
    const std::uint64_t size = file.ok() ? (*file)->size() : 0;
    SinkContent content{progress.stream, {}, progress.tail.empty() && size == progress.bytes};
    for (const SinkShard& shard : progress.shards)
        content.frames[shard.shard] = shard.n;
    return content;
}

// Empty if the sink has exactly the outputs of these shards.
SinkMismatch differenceOf(const SinkContent& content, std::uint32_t stage,
                          const std::map<ShardId, SavedShard>& shards, const AssignmentState& map)
{
    if (!content.isCertain) return {"was not closed cleanly, or has lost rows", true};
    for (const auto& [shard, n] : content.frames) {
        const auto saved = shards.find(shard);
        // Lower numbers are those of merged shards, or of an earlier generation.
        if (saved == shards.end() ? shard >= nextShard(map) : n > saved->second.lastN)
            return {"has outputs from after the savepoint"};
    }
    for (const auto& [shard, saved] : shards)
        if (saved.stage == stage && frameOf(content.frames, shard) < saved.outputN)
            return {"lacks outputs from before the savepoint", true};
    return {};
}

// A partition deletes only those rows of such a table that it has inserted itself.
bool marksRowsByPartition(const SinkUri& sink, const OutputLayout& layout)
{
    if (!holdsResults(sink) || layout.output.empty()) return false;
    const OperatorLayout& rows = layout.operators.front();
    return rows.effect == RowEffect::kChanges
           && std::ranges::none_of(rows.columns, &OutputColumn::primary);
}

}  // namespace

Result<SinkContent> readSink(const SinkUri& sink, const OutputLayout& layout)
{
    if (!hasStore(sink)) return readFileSink(sink);
    FS_TRY(const std::unique_ptr<Store> store, makeStore(sink, layout));
    FS_TRY_STATUS(store->connect());
    FS_TRY(const std::string text, store->read());
    if (text.empty()) return SinkContent{};
    FS_TRY(StoreProgress progress, parseProgress(text));
    const Status compared = store->compare(progress);
    if (!compared.ok() && compared.error().code != Errc::kGap) return compared.error();
    return SinkContent{progress.stream, std::move(progress.frames), compared.ok(),
                       std::move(progress.marks)};
}

Result<SinkMismatch> findSinkMismatch(const SavedJob& job, const SinkSettings& saved,
                                      const std::vector<SavedPartition>& old,
                                      const Generation& generation)
{
    const std::uint64_t cluster = sinkClusterOf(job.sinkStream);
    const bool isDivided = old.size() > 1 || generation.partitions.size() > 1;
    for (const SinkUri& sink : saved.sinks) {
        if (sink.kind == SinkKind::kZmq)
            return Error{Errc::kUnsupported, "a zmq: sink cannot be checked against the state"};
        FS_TRY(const SinkOutput rows, sinkOutputOf(saved.schema, sink.output));
        const std::string name = "sink " + sink.uri + ' ';
        if (job.sinkStream == 0) return SinkMismatch{name + "lacks the earlier outputs"};
        if (isDivided && marksRowsByPartition(sink, rows.layout))
            return SinkMismatch{
                name + "has no primary key, so only their old partitions can delete its rows"};
        for (std::uint32_t i = 0; i < generation.oldShards.size(); ++i) {
            const SinkUri own = job.sinkOf(sink, i);
            FS_TRY(SinkContent content, readSink(own, rows.layout).during("sink " + own.uri));
            content.isCertain = content.isCertain || job.renumberedStages.contains(rows.stage);
            if (!content.frames.empty() && content.stream != partitionStream(cluster, i))
                return SinkMismatch{name + "has the outputs of another job"};
            const SinkMismatch difference = differenceOf(
                content, rows.stage, generation.oldShards[i], old[i].control().assignment);
            if (!difference.text.empty())
                return SinkMismatch{name + difference.text, difference.mayPass};
        }
    }
    return SinkMismatch{};
}

}  // namespace foreshard
