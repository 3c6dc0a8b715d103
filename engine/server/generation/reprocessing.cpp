#include "engine/cluster/jobs/job_catalog.h"
#include "engine/common/model/status/output_error.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/connectors/repository/open_repository.h"
#include "engine/connectors/sink/partition_sink.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/job/directory/resink.h"
#include "engine/job/directory/sink_check.h"
#include "engine/job/directory/unused_directory.h"
#include "engine/job/migration/migration.h"
#include "engine/server/generation/reprocessing_job.h"
#include "engine/server/generation/retention_check.h"
#include "engine/server/generation/sink_history.h"
#include "engine/server/machine/blocking_calls.h"
#include "engine/server/machine/checkpoint_upload.h"
#include "engine/server/partition/connectors/job_record.h"
#include "engine/server/partition/partition_options.h"
#include "engine/server/partition/predecessor.h"

#include <filesystem>
#include <future>

namespace foreshard {
namespace {

// As sinkClusterOf(): the earlier version that has left the table behind, or else the running one.
Result<std::uint64_t> writerOfTable(const NextGeneration& next, const SinkSettings& settings,
                                    const SinkUri& sink)
{
    const std::uint64_t running = sinkClusterOf(next.cluster.here.roster);
    if (next.earlierStreams.empty()) return running;
    PosixDisk disk;
    FS_TRY(const std::uint64_t owner,
           ownerOfSink(disk, settings, sinkOfPartition(sink, next.cluster.here.roster, 0)));
    return std::ranges::count(next.earlierStreams, owner) > 0 ? sinkClusterOf(owner) : running;
}

// Writes the outputs of all partitions in one transaction, which is committed after the switch.
// Unless `mayCommit`, the transaction is only a check, and the new workers fill the table.
Status rewriteTable(const GenerationWork& preparation, const ReprocessingJob& built,
                    const SinkUri& sink, bool mayCommit)
{
    const NextGeneration& next = preparation.next;
    std::error_code unknown;
    if (isOnDisk(sink) && !std::filesystem::exists(sink.target, unknown)) return {};
    const std::uint64_t cluster = sinkClusterOf(next.roster);
    FS_TRY(const EngineHostOptions job, partitionedJobOptions(next.words, next.roster));
    const bool isInState = historyForSink(job.edge.schema, sink) == SinkHistory::kNotNeeded;
    FS_TRY(const std::uint64_t writer, writerOfTable(next, sinkSettingsOf(job), sink));
    std::unique_ptr<Store> rewrite;
    for (std::uint32_t i = 0; i < next.roster.partitions; ++i) {
        const std::string data = partitionFolder(built.folder().path, i);
        PosixDisk disk;
        FS_TRY_STATUS(attachRepository(disk, data));
        SinkFilling filling{.stream = partitionStream(cluster, i),
                            .owner = partitionStream(writer, i),
                            .rewrite = &rewrite};
        FS_TRY(const bool isWhole, hasAllOutputs(disk, data));
        if (!isWhole) filling.content = SinkFilling::Content::kResults;
        // The partition log may have older records than the directory.
        mayCommit = mayCommit && (isWhole || isInState);
        if (tookNoStream(disk, data) || (!isWhole && !isInState))
            filling.content = SinkFilling::Content::kNothing;
        FS_TRY_STATUS(fillSink(disk, {data, {}},
                               sinkOfPartition(sink, cluster, i, next.roster.plainFirstSink),
                               filling));
    }
    if (!rewrite) return {};
    if (!mayCommit) return rewrite->endRewrite(false);
    preparation.afterSwitch.emplace_back(
        [store = std::shared_ptr<Store>(std::move(rewrite)), uri = sink.uri] {
            return store->endRewrite(true).during("the workers fill sink " + uri + " instead");
        });
    return {};
}

Status rewriteTables(const GenerationWork& preparation, const ReprocessingJob& built,
                     const std::vector<SinkUri>& sinks)
{
    for (auto sink = sinks.begin(); sink != sinks.end(); ++sink) {
        if (sink->kind != SinkKind::kDatabase) continue;
        // An open transaction locks the whole SQLite file.
        const bool mayCommit = std::none_of(sink + 1, sinks.end(), [&sink](const SinkUri& later) {
            std::error_code unknown;
            return isOnDisk(later)
                   && std::filesystem::equivalent(later.target, sink->target, unknown);
        });
        // The old job may still be writing its last outputs.
        FS_TRY_STATUS(repeatWhile({Errc::kUnavailable, Errc::kBusy}, [&] {
                          return rewriteTable(preparation, built, *sink, mayCommit);
                      }).during("sink " + sink->uri));
    }
    return {};
}

// The first worker of each partition then treats every sink as an added one.
Status recordJobWithoutSinks(const NextGeneration& next, const StreamSchema& schema)
{
    const Roster& roster = next.roster;
    Bytes earlier;
    for (const std::uint64_t stream : next.earlierStreams)
        if (sinkClusterOf(stream) != sinkClusterOf(roster))
            earlier += std::to_string(stream) + '\n';
    StrandThread strand("fs-record");
    JobRecord record;
    record.schema = schema;
    for (std::uint32_t i = 0; i < roster.partitions; ++i) {
        FS_TRY(const auto repository,
               openRepository(roster.checkpoints, partitionStream(storageOf(roster), i)));
        FS_TRY_STATUS(writeJobRecord(*repository, strand, record));
        if (earlier.empty()) continue;
        FS_TRY_STATUS(
            putAndWait(*repository, strand, kEarlierStreamsObject, {SharedBytes(Bytes(earlier))}));
    }
    return {};
}

Status buildFromSources(const GenerationWork& preparation)
{
    const NextGeneration& next = preparation.next;
    FS_TRY(const EngineHostOptions job, partitionedJobOptions(next.words, next.roster));
    const std::vector<SinkUri> sinks = sinkSettingsOf(job).sinks;
    next.cluster.say("the new job is reading the retained input, and the old one keeps running");
    FS_TRY(ReprocessingJob built, ReprocessingJob::start(preparation));
    FS_TRY(const ClusterSnapshot caughtUp, built.catchUp(std::nullopt));
    FS_TRY_STATUS(checkFilesHaveNotShrunk(next, job.edge.schema));
    FS_TRY_STATUS(next.checkRejects(caughtUp.source));
    FS_TRY_STATUS(checkNoSinkInError(caughtUp.stages));
    RetentionCheck retention(next, built, job.edge.schema, sinks);
    FS_TRY_STATUS(retention.run());
    next.cluster.say("the new job has caught up: stopping the old job's sources");
    // The new job shares nothing with the old one, whose workers the switch fences.
    std::future<void> checkpoints;  // its destructor waits
    if (!next.task || !next.task->replacesFailingJob) {
        FS_TRY_STATUS(preparation.stopSources());
        // The stopped job becomes a savepoint, which would need the input since its checkpoints.
        checkpoints =
            std::async(std::launch::async, checkpointShards, std::cref(preparation.stop), 5s);
    }
    FS_TRY_STATUS(built.catchUp(next.cluster.patience));
    FS_TRY_STATUS(built.stop());
    FS_TRY_STATUS(retention.run());  // the last rows may have displaced the first
    FS_TRY_STATUS(rewriteTables(preparation, built, sinks));
    return sinks.empty() ? Status{} : recordJobWithoutSinks(next, job.edge.schema);
}

}  // namespace

Status reprocess(const NextGeneration& next,
                 const std::function<Status(const GenerationWork&)>& seed)
{
    const auto prepare = [&seed](const GenerationWork& preparation) -> Status {
        if (seed) FS_TRY_STATUS(seed(preparation));
        return buildFromSources(preparation);
    };
    return switchToGeneration(next, prepare).during("reprocess");
}

}  // namespace foreshard
