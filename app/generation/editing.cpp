#include "app/backup/cluster_restore.h"
#include "app/generation/generation_switch.h"
#include "app/generation/left_slots.h"
#include "app/host/pipeline_options.h"
#include "app/machine/checkpoint_upload.h"
#include "app/partition/blocking_calls.h"
#include "app/partition/connectors/job_record.h"
#include "app/partition/partition_copies.h"
#include "app/partition/partition_options.h"
#include "app/partition/predecessor.h"
#include "engine/connectors/repository/open_repository.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/job/directory/sink_name.h"
#include "engine/job/edit/edited_directory.h"
#include "engine/job/edit/sink_edit.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr char kPartialLogsNote[] =
    "the partition logs do not retain all input, so the stored input is incomplete";

struct ClusterSinks {
    std::vector<SinkUri> continued;
    std::vector<SinkUri> filled;
    std::vector<std::string> omitted;

    static Result<ClusterSinks> of(const NextGeneration& next, const JobEdit& edit)
    {
        const Roster& before = next.cluster.here.roster;
        FS_TRY(const EngineHostOptions oldJob, partitionedJobOptions(next.cluster.words, before));
        FS_TRY(const EngineHostOptions job, partitionedJobOptions(next.words, next.roster));
        const std::vector<SinkUri> old = sinkSettingsOf(oldJob).sinks;
        const std::vector<SinkUri> all = sinkSettingsOf(job).sinks;
        ClusterSinks sinks{{}, {}, compareSinkNames(namesOfSinks(old), all).omitted};
        for (const SinkUri& sink : all) {
            // The files and subjects of an undivided job get other names.
            const auto isSame = [&](const SinkUri& one) {
                return one.output == storedOutputOf(edit, sink)
                       && isSameSink(sinkOfPartition(one, before, 0).uri,
                                     sinkOfPartition(sink, next.roster, 0).uri);
            };
            const bool continues = continuesSink(edit, sink) && std::ranges::any_of(old, isSame);
            (continues ? sinks.continued : sinks.filled).push_back(sink);
        }
        return sinks;
    }
};

// Returns whether the new stages miss input, which the user has accepted.
Result<bool> checkPartitionHistory(const NextGeneration& next, const JobEdit& edit,
                                   const ClusterSinks& sinks, const SavedPartition& saved,
                                   std::uint32_t partition)
{
    for (const SinkUri& sink : sinks.filled)
        FS_TRY_STATUS(checkSinkHistory(saved.disk(), edit, saved.data(),
                                       sinkOfPartition(sink, next.roster, partition)));
    if (!lacksStoredRows(edit, saved)) return false;
    if (next.acceptsPartial) return true;
    return Error{Errc::kGap, std::string("the job was not changed: ") + kPartialLogsNote}
        .withAdvice(
            "confirm that with --accept-partial; a later --reprocess recomputes all outputs from "
            "the "
            "sources");
}

// The first worker of the partition empties and fills the sinks that do not continue.
Status recordSinks(const NextGeneration& next, const JobEdit& edit, const ClusterSinks& sinks,
                   std::uint32_t partition, Strand& strand)
{
    const Roster& roster = next.roster;
    FS_TRY(const auto repository,
           openRepository(roster.checkpoints, partitionStream(storageOf(roster), partition)));
    JobRecord record;
    record.schema = edit.schema;
    for (const SinkUri& sink : sinks.continued)
        record.sinks.push_back(sinkOfPartition(sink, roster, partition).uri);
    FS_TRY_STATUS(writeJobRecord(*repository, strand, record));
    if (sinks.filled.empty()) return {};
    Bytes names;
    for (const SinkUri& sink : sinks.filled)
        names += sink.uri + '\n';
    return putAndWait(*repository, strand, kReplacedSinksObject, {SharedBytes(std::move(names))});
}

Status seedEditedJob(const JobEdit& edit, const GenerationWork& preparation)
{
    const NextGeneration& next = preparation.next;
    FS_TRY(const EngineHostOptions options, partitionedJobOptions(next.words, next.roster));
    FS_TRY(const ClusterSinks sinks, ClusterSinks::of(next, edit));
    next.cluster.say("stopping the sources, and copying the partition logs");
    FS_TRY(const SavepointCut cut, preparation.stopSources());
    ClusterBackup stop = preparation.stop;
    stop.withHistory = true;
    FS_TRY(SavedJob job, copyLogs(stop, cut));
    job.partitions = next.roster.partitions;
    StrandThread strand("fs-upload");
    SourceSnapshot counts;
    for (std::uint32_t i = 0; i < job.partitions; ++i) {
        PosixDisk& disk = *job.disks[i];
        FS_TRY(const SavedPartition saved, SavedPartition::open(disk, job.folders[i]));
        FS_TRY_STATUS(checkPartitionHistory(next, edit, sinks, saved, i));
        job.folders[i] = saved.data().at("edited");
        FS_TRY(auto checkpoints, writeEditedDirectory({edit, saved, job.folders[i], options.edge,
                                                       true, counts, strand.wallNow()}));
        // The seed takes all checkpoints from there, and a stopped partition deletes none.
        for (auto& [name, content] : checkpoints)
            FS_TRY_STATUS(putAndWait(*disk.repository(), strand, name, std::move(content)));
        FS_TRY_STATUS(bindRepository(disk, job.folders[i].path(), stop.here.roster.checkpoints,
                                     repositoryStreamOf(stop.here.roster, i)));
    }
    FS_TRY_STATUS(next.checkRejects(counts));
    FS_TRY_STATUS(seedCluster(job, next.words, next.roster, {}));
    for (std::uint32_t i = 0; i < job.partitions; ++i)
        FS_TRY_STATUS(recordSinks(next, edit, sinks, i, strand));
    crashPoint("change.built");
    return fenceGeneration(stop.here.roster, cut);
}

}  // namespace

Result<JobChangePlan> checkEditing(const NextGeneration& next, const JobEdit& edit)
{
    const ClusterBackup& cluster = next.cluster;
    FS_TRY(const EngineHostOptions options, partitionedJobOptions(next.words, next.roster));
    FS_TRY(const ClusterSinks sinks, ClusterSinks::of(next, edit));
    PosixDisk disk;
    FS_TRY(const std::vector<std::string> uris, sourceUrisOf(next.words));
    FS_TRY_STATUS(checkEditedTables(disk, edit, *options.edge.doors, uris));
    const bool discards = edit.discards() || (!sinks.omitted.empty() && sinks.continued.empty());
    JobChangePlan preview{JobMethod::kEdit, discards, false, edit.describe()};
    if (edit.changesTables()) noteLeftSlots(next, edit.tables, preview);
    for (std::uint32_t i = 0; i < next.roster.partitions; ++i) {
        for (const SinkUri& sink : sinks.filled) {
            const SinkUri own = sinkOfPartition(sink, next.roster, i);
            if (own.partition != 0) continue;  // partition 0 stands for all in a table or topic
            FS_TRY(std::string deletions,
                   previewEditedSink(disk, edit, own, {outputStreamOf(next.roster, i)}));
            if (!deletions.empty()) preview.notes.push_back(std::move(deletions));
        }
        if (!edit.readsStoredRows() && sinks.filled.empty()) continue;
        FS_TRY(const PartitionCopy copy, restoreCopy(cluster.folder, cluster.here.roster,
                                                     cluster.words, i, Reading::kRecords));
        FS_TRY(const SavedPartition saved, SavedPartition::open(disk, copy.path));
        FS_TRY(const bool lacksInput, checkPartitionHistory(next, edit, sinks, saved, i));
        preview.isPartial = preview.isPartial || lacksInput;
    }
    for (const std::string& sink : sinks.omitted)
        preview.notes.push_back("sink " + sink + " is detached");
    if (preview.isPartial) preview.notes.emplace_back(kPartialLogsNote);
    return preview;
}

Status editJob(const NextGeneration& next, const JobEdit& edit)
{
    return switchToGeneration(next, std::bind_front(seedEditedJob, std::cref(edit)))
        .during("change the job");
}

}  // namespace foreshard
