#include "engine/connectors/drivers/sinks.h"
#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/job/directory/resink.h"
#include "engine/job/generation/saved_partition.h"
#include "engine/job/migration/migration.h"
#include "engine/server/backup/cluster_restore.h"
#include "engine/server/backup/source_proof.h"
#include "engine/server/generation/generation_switch.h"
#include "engine/server/generation/sink_history.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/partition/partition_options.h"

#include <filesystem>
#include <unistd.h>

namespace foreshard {
namespace {

// One sink for each need.
Result<std::map<SinkHistory, SinkUri>> sinksNeedingHistory(const NextGeneration& next)
{
    FS_TRY(const EngineHostOptions job, partitionedJobOptions(next.words, next.roster));
    std::map<SinkHistory, SinkUri> sinks;
    for (const SinkUri& sink : sinkSettingsOf(job).sinks)
        sinks.emplace(historyForSink(job.edge.schema, sink), sink);
    sinks.erase(SinkHistory::kNotNeeded);
    return sinks;
}

Result<SavedJob> copyEndedGeneration(const NextGeneration& next, const EndedGeneration& ended,
                                     const std::string& folder)
{
    ClusterBackup copy = next.cluster;
    copy.here.roster = ended.roster;
    copy.words = next.words;
    copy.to = folder;
    FS_TRY(const auto sinks, sinksNeedingHistory(next));
    copy.withHistory = !sinks.empty();
    Result<SavedJob> job = copyLogs(copy, ended.cut);
    if (job.ok() || !std::exchange(copy.withHistory, false)) return job;
    FS_TRY_STATUS(removeTree(folder));
    return copyLogs(copy, ended.cut);
}

Status checkLaterInput(const NextGeneration& next, const SavedJob& saved)
{
    FS_TRY(const EngineHostOptions job, partitionedJobOptions(next.words, next.roster));
    if (job.edge.skipsLostInput) return {};
    FS_TRY(const std::vector<std::string> uris, sourceUrisOf(next.words));
    std::vector<SourcePosition> logged;
    for (std::size_t i = 0; i < saved.folders.size(); ++i) {
        FS_TRY(const SavedPartition one, SavedPartition::open(*saved.disks[i], saved.folders[i]));
        logged.push_back(one.position());
    }
    const std::string lost = findLostInput(job.edge.schema, uris, logged);
    return lost.empty() ? Status{} : Error{Errc::kGap, lost};
}

Result<bool> hasEarlierOutputs(const NextGeneration& next, const EndedGeneration& ended,
                               const std::string& folder)
{
    FS_TRY(const SavedJob job, copyEndedGeneration(next, ended, folder));
    FS_TRY_STATUS(checkLaterInput(next, job));
    FS_TRY(const auto sinks, sinksNeedingHistory(next));
    for (std::size_t i = 0; !sinks.empty() && i < job.folders.size(); ++i) {
        FS_TRY(const bool isWhole, hasAllOutputs(*job.disks[i], job.folders[i].path()));
        if (!isWhole && sinks.contains(SinkHistory::kRequired))
            return lacksInsertHistory(sinks.at(SinkHistory::kRequired));
        if (!isWhole) return false;
    }
    return true;
}

}  // namespace

Status checkSavepointReturn(const NextGeneration& next, const EndedGeneration& ended,
                            ChangePlan& plan)
{
    FS_TRY(const std::vector<std::string> uris, sourceUrisOf(next.words));
    for (const std::string& uri : uris)
        if (uri.starts_with(kDatabaseLogPrefix))
            return Error{Errc::kUnsupported, "a replication slot cannot be read again"};
    FS_TRY(const EngineHostOptions job, partitionOptions(next.words, next.roster, 0));
    if (sourceOfKind(job.edge.schema, SourceKind::kPushed))
        return Error{Errc::kUnsupported, "producers do not send their input again"};
    // The job compares a single file with what it has read, and fails if that has changed.
    const auto mayLoseFiles = [&next](const std::string& source) {
        const Result<SourceUri> uri = parseSourceUri(source);
        std::error_code unknown;
        return uri.ok() && uri->kind == SourceKind::kFile
               && (next.words.follow || !std::filesystem::is_regular_file(uri->path, unknown));
    };
    if (job.edge.skipsLostInput || std::ranges::any_of(uris, mayLoseFiles))
        plan.losses.emplace_back("input that has arrived and been deleted since then is skipped");
    const std::string folder =
        DataDirectory(next.cluster.folder.path).at("tasks/copy." + std::to_string(::getpid()));
    const Result<bool> isWhole = hasEarlierOutputs(next, ended, folder);
    FS_TRY_STATUS(removeTree(folder));
    if (!isWhole.ok()) return isWhole.error();
    if (!*isWhole)
        plan.losses.emplace_back(
            "sinks other than tables of results receive only new outputs, from the switch on "
            "(--from-now would keep their rows)");
    if (next.roster.partitions != next.cluster.here.roster.partitions)
        plan.notes.push_back("the number of partitions returns to "
                             + std::to_string(next.roster.partitions));
    return checkSinkRewrites(next, plan);
}

Status reprocessFromSavepoint(const NextGeneration& next, const EndedGeneration& ended)
{
    return reprocess(next, [&](const GenerationWork& preparation) -> Status {
        next.cluster.say("restoring the savepoint");
        FS_TRY(const SavedJob job, copyEndedGeneration(next, ended, preparation.stop.to));
        FS_TRY_STATUS(seedCluster(job, next.words, next.roster, {}));
        return removeTree(preparation.stop.to);
    });
}

}  // namespace foreshard
