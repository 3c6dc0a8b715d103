#include "engine/server/backup/cluster_backup.h"

#include "engine/cluster/membership/format_policy.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/common/model/plain_text.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/job/edit/control_snapshot.h"
#include "engine/server/backup/catalog_backup.h"
#include "engine/server/machine/blocking_calls.h"
#include "engine/server/machine/cluster_client.h"
#include "engine/server/partition/partition_options.h"

#include <future>
#include <map>
#include <sys/stat.h>
#include <thread>

namespace foreshard {
namespace {

constexpr Nanos kRenewSavepointEvery = 5s;
constexpr Nanos kAskForSavepointAgain = 300ms;

Status copyCut(ClusterBackup request, const SavepointCut& cut)
{
    request.withOlderCheckpoints = request.withHistory;
    FS_TRY(const SavedJob job, copyLogs(request, cut));
    request.sayProgress("copying the checkpoints");
    return runInParallel(job.folders.size(), [&](std::size_t i) {
        return repeatWhile({Errc::kUnavailable},
                           [&] { return embedRepository(*job.disks[i], job.folders[i]); })
            .during(partitionName(static_cast<std::uint32_t>(i)));
    });
}

// If the savepoint expires, a copy either fails or is complete all the same.
template <class Work>
auto whileRenewingSavepoint(const ClusterBackup& request, const std::string& name, Work work)
{
    auto outcome = std::async(std::launch::async, std::move(work));
    Command renewal = jobSavepointCommand(SavepointAction::kCreate, name);
    renewal.dryRun = true;
    while (outcome.wait_for(kRenewSavepointEvery) != std::future_status::ready) {
        const Result<CommandReply> reply = request.ask(renewal);
        if (reply.ok() && !reply->history.empty()) request.sayProgress(printable(reply->history));
    }
    return outcome.get();
}

Status saveAndCopy(const ClusterBackup& request, const std::string& name)
{
    FS_TRY(const SavepointCut cut, takeSavepoint(request, name));
    return whileRenewingSavepoint(request, name, [&] { return copyCut(request, cut); });
}

// A copy rereads the input since the last checkpoints from the source's broker. If the broker has
// deleted that input, only the workers have it, and new checkpoints make it unnecessary.
template <class Copy>
auto repeatAfterCheckpoints(const ClusterBackup& request, const Copy& copy)
{
    auto outcome = copy();
    if (outcome.ok() || outcome.error().code != Errc::kCorrupt) return outcome;
    request.say("the broker lacks data for the copy: taking checkpoints, and copying again");
    checkpointShards(request, request.patience);
    return copy();
}

}  // namespace

Result<SavepointCut> takeSavepoint(const ClusterBackup& request, const std::string& name)
{
    const auto deadline = std::chrono::steady_clock::now() + request.patience;
    for (;; std::this_thread::sleep_for(kAskForSavepointAgain)) {
        const auto reply = whileRenewingSavepoint(request, name, [&] {
            return request.ask(jobSavepointCommand(SavepointAction::kCreate, name));
        });
        if (reply.ok()) {
            const std::optional<SavepointCut> cut = decodeSavepointCut(reply->history);
            if (!cut || cut->size() != request.here.roster.partitions)
                return Error{Errc::kUnsupported, "the leader's reply is invalid: upgrade it"};
            request.say(reply->message);
            return *cut;
        }
        const auto mayPass = {Errc::kBusy, Errc::kUnavailable, Errc::kTimeout};
        if (std::ranges::count(mayPass, reply.error().code) == 0
            || std::chrono::steady_clock::now() > deadline)
            return reply.error();
    }
}

Result<SavedJob> copyLogs(const ClusterBackup& request, const SavepointCut& cut)
{
    const Roster& roster = request.here.roster;
    SavedJob job;
    job.partitions = roster.partitions;
    job.sinkStream = outputStreamOf(roster, 0);
    job.plainFirstSink = roster.plainFirstSink;
    for (std::uint32_t i = 0; i < roster.partitions; ++i) {
        job.folders.push_back(backupPartition(request.to, i));
        PosixDisk& disk = *job.disks.emplace_back(std::make_unique<PosixDisk>());
        disk.keepPrivate(request.to);
        FS_TRY_STATUS(disk.createDirectories(job.folders.back().path()));
    }
    const Reading reading = request.withHistory ? Reading::kRecords : Reading::kState;
    const auto restore = [&](std::size_t i) -> Status {
        const PartitionCopy copy{static_cast<std::uint32_t>(i), job.folders[i].path()};
        FS_TRY_STATUS(
            restorePartition(request.folder, roster, request.words, copy, reading, cut[i]));
        SystemRandom random;
        if (!request.withOlderCheckpoints)
            FS_TRY_STATUS(unlistOlderCheckpoints(*job.disks[i], random, copy.path));
        return attachRepository(*job.disks[i], copy.path);
    };
    FS_TRY_STATUS(runInParallel(job.folders.size(), restore));
    return job;
}

Result<SavedJob> copyStoppedJob(const ClusterBackup& request, const SavepointCut& cut)
{
    return repeatAfterCheckpoints(request, [&] { return copyLogs(request, cut); });
}

void checkpointShards(const ClusterBackup& job, Nanos patience)
{
    const auto deadline = std::chrono::steady_clock::now() + patience;
    for (std::map<ShardId, FrameNo> wanted;; std::this_thread::sleep_for(100ms)) {
        const Result<ClusterSnapshot> status = askStatus(job.folder, patience);
        if (!status.ok()) return;
        bool isSaved = true;
        for (const ShardSnapshot& shard : status->shards) {
            const FrameNo saved = shard.hasCheckpoint ? shard.lastCheckpoint.n : 0;
            if (shard.applied <= saved) continue;
            const auto [frame, isNew] = wanted.try_emplace(shard.id, shard.applied);
            if (isNew && !job.ask({.id = 1, .body = CheckpointCommand{shard.id}}).ok()) return;
            isSaved = isSaved && frame->second <= saved;
        }
        if (isSaved || std::chrono::steady_clock::now() > deadline) return;
    }
}

namespace {

Status backUpState(const ClusterBackup& request)
{
    const Roster& roster = request.here.roster;
    FS_TRY_STATUS(checkIsConverted(roster));
    // The copy needs the job's variables and files. Without them, the sources must not stop.
    FS_TRY_STATUS(partitionedJobOptions(request.words, roster));
    if (request.stops)
        request.say(
            "stopping the sources: `foreshard cluster resume` with this --data resumes them");
    const std::string prefix(request.stops ? kStoppingSavepoint : "backup-");
    return repeatAfterCheckpoints(request, [&] {
        bool asked = false;
        const std::string name = prefix + std::to_string(SystemRandom().next() >> 32U);
        const auto fill = [&] {
            asked = true;
            return saveAndCopy(request, name);
        };
        Status written = writeBackup(request.to, roster.partitions, outputStreamOf(roster, 0), fill,
                                     roster.plainFirstSink);
        // Otherwise the savepoint expires.
        if (asked)
            static_cast<void>(request.ask(jobSavepointCommand(SavepointAction::kRelease, name)));
        return written;
    });
}

Status backUpDeployedJob(const ClusterBackup& request)
{
    FS_TRY_STATUS(backUpState(request));
    if (request.words.sql.empty()) return {};
    return writePrivate(DataDirectory(request.to).at(kBackupStatements), request.words.sql + '\n');
}

Status createBackupFolder(const std::string& path)
{
    FS_TRY_STATUS(checkEmptyFolder(path, "--to"));
    PosixDisk disk;
    disk.keepPrivate(path);
    return disk.createDirectories(path);
}

// The scripts have the rows of pushed tables, and may be moved out of the private folder.
Status backUpCatalogPrivately(const JobCatalog& catalog, const ClusterBackup& request)
{
    FS_TRY_STATUS(backUpCatalog(catalog, request.here.roster, request.to));
    for (const char* script : {kCatalogScript, kSinksScript})
        ::chmod(DataDirectory(request.to).at(script).c_str(), S_IRUSR | S_IWUSR);
    return {};
}

}  // namespace

Status backUpCluster(const ClusterBackup& request)
{
    const Roster& roster = request.here.roster;
    if (roster.job != 0) return backUpDeployedJob(request);
    const bool isCatalogOnly = request.isCatalogOnly || roster.awaitsJob;
    if (isCatalogOnly && request.stops)
        return Error{Errc::kInvalid, "--stop applies only to a deployed job"}.withAdvice("omit it");
    if (!request.here.self.is(MachineRole::kControl)) {
        const Error missing =
            Error{Errc::kReadOnly, "this machine does not store the catalog"}.withAdvice(
                "run the command on a control machine to save it");
        if (isCatalogOnly) return missing;
        request.say(missing.message);
        return backUpDeployedJob(request);
    }
    FS_TRY_STATUS(isCatalogOnly ? checkEmptyFolder(request.to, "--to")
                                : backUpDeployedJob(request));
    FS_TRY(const JobCatalog catalog, storedCatalog(request.folder));
    if (!isCatalogOnly)
        return catalog.objects.empty() ? Status{} : backUpCatalogPrivately(catalog, request);
    if (catalog.objects.empty())
        return Error{Errc::kInvalid, roster.awaitsJob ? "the cluster has no job and no object"
                                                      : "the catalog has no object"};
    FS_TRY_STATUS(createBackupFolder(request.to));
    return backUpCatalogPrivately(catalog, request);
}

}  // namespace foreshard
