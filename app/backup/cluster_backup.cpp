#include "app/backup/cluster_backup.h"

#include "app/partition/blocking_calls.h"
#include "engine/job/directory/repository_binding.h"

#include <future>
#include <thread>

namespace foreshard {
namespace {

constexpr Nanos kAskForSavepointAgain = 300ms;

Status copyCut(const ClusterBackup& request, const SavepointCut& cut)
{
    FS_TRY(const SavedJob job, copyLogs(request, cut));
    for (std::uint32_t i = 0; i < job.partitions; ++i) {
        FS_TRY_STATUS(repeatWhile({Errc::kUnavailable}, [&] {
                          return embedRepository(*job.disks[i], job.folders[i]);
                      }).during(partitionName(i)));
    }
    return {};
}

Status saveAndCopy(const ClusterBackup& request, const std::string& name)
{
    FS_TRY(const SavepointCut cut, takeSavepoint(request, name));
    auto copied = std::async(std::launch::async, [&] { return copyCut(request, cut); });
    Command renewal = jobSavepointCommand(SavepointAction::kCreate, name);
    renewal.dryRun = true;
    // If the savepoint expires, the copy either fails or is complete all the same.
    while (copied.wait_for(kSavepointLease / 8) != std::future_status::ready)
        static_cast<void>(request.ask(renewal));
    return copied.get();
}

}  // namespace

Result<SavepointCut> takeSavepoint(const ClusterBackup& request, const std::string& name)
{
    const auto deadline = std::chrono::steady_clock::now() + request.patience;
    for (;; std::this_thread::sleep_for(kAskForSavepointAgain)) {
        const auto reply = request.ask(jobSavepointCommand(SavepointAction::kCreate, name));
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
    job.sinkStream = partitionStream(sinkClusterOf(roster), 0);
    for (std::uint32_t i = 0; i < job.partitions; ++i) {
        job.folders.push_back(backupPartition(request.to, i));
        PosixDisk& disk = *job.disks.emplace_back(std::make_unique<PosixDisk>());
        disk.keepPrivate(request.to);
        FS_TRY_STATUS(disk.createDirectories(job.folders.back().path()));
    }
    const Reading reading = request.withHistory ? Reading::kRecords : Reading::kState;
    FS_TRY_STATUS(runInParallel(job.partitions, [&](std::size_t i) -> Status {
        const PartitionCopy copy{static_cast<std::uint32_t>(i), job.folders[i].path()};
        FS_TRY_STATUS(
            restorePartition(request.folder, roster, request.words, copy, reading, cut[i]));
        return attachRepository(*job.disks[i], copy.path);
    }));
    return job;
}

Status backUpCluster(const ClusterBackup& request)
{
    const Roster& roster = request.here.roster;
    if (roster.partitions == 0)
        return Error{Errc::kUnsupported, "only a partitioned cluster has backups"}.withAdvice(
            "stop the machines, and copy their directories and the checkpoints");
    const std::string prefix(request.stops ? kStoppingSavepoint : "backup-");
    const std::string name = prefix + std::to_string(SystemRandom().next() >> 32U);
    bool asked = false;
    Status status =
        writeBackup(request.to, roster.partitions, partitionStream(sinkClusterOf(roster), 0), [&] {
            asked = true;
            return saveAndCopy(request, name);
        });
    // Otherwise the savepoint expires.
    if (asked) static_cast<void>(request.ask(jobSavepointCommand(SavepointAction::kRelease, name)));
    if (!status.ok() && asked && request.stops)
        request.say("the sources may be stopped: `foreshard cluster resume` starts them again");
    return status;
}

}  // namespace foreshard
