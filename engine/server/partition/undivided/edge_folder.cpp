#include "engine/server/partition/undivided/edge_folder.h"

#include "engine/connectors/broker/logs/open_logs.h"
#include "engine/job/directory/sink_binding.h"
#include "engine/server/machine/take_over.h"
#include "engine/server/partition/partition_options.h"

namespace foreshard {
namespace {

bool hasPartitionLog(const MachineFolder& folder, const Membership& here)
{
    return here.self.is(MachineRole::kEdge) && !here.roster.replica.empty()
           && folder.logDirectory() != folder.path;
}

void warnOfOldFolder(const MachineFolder& folder, const Error& cause, const LogSink& log)
{
    log(LogLevel::kWarning,
        "reading " + folder.path
            + ", which is current only if this machine was the leader last: " + cause.message);
}

Result<bool> ranLast(const MachineFolder& folder, const Roster& roster)
{
    PosixDisk disk;
    FS_TRY(const auto logs, openBrokerLogs(roster.replica, roster.cluster));
    return hasNewestClaim(disk, *logs, 0, folder.path);
}

}  // namespace

Status bindEdgeFolder(const MachineFolder& folder, const Roster& roster, RunWords words)
{
    words.data = folder.path;
    words.security.keys = folder.keys().path;
    FS_TRY(const EngineHostOptions job, partitionedJobOptions(std::move(words), roster));
    PosixDisk disk;
    disk.keepPrivate(folder.path);
    FS_TRY_STATUS(bindClusterRepository(disk, folder, roster));
    FS_TRY_STATUS(bindPartition(disk, job, roster));
    // A worker binds other sinks once it has filled them.
    const DataDirectory data = folder.path;
    FS_TRY(const std::vector<std::string> boxes, disk.list(data.boxes()));
    if (!boxes.empty() || disk.readWhole(data.sinkBinding()).ok()) return {};
    FS_TRY_STATUS(bindSink(disk, sinkSettingsOf(job), outputStreamOf(roster, 0)));
    return {};
}

PartitionCopy currentJobFolder(const MachineFolder& folder, const Membership& here,
                               const RunWords& words, Reading reading, const LogSink& log)
{
    PartitionCopy local{kNoPartition, folder.path};
    if (!hasPartitionLog(folder, here)) return local;
    const Result<bool> isCurrent = ranLast(folder, here.roster);
    if (!isCurrent.ok()) {
        warnOfOldFolder(folder, isCurrent.error(), log);
        return local;
    }
    if (*isCurrent && (reading == Reading::kState || firstOffsetIn(local) == 0)) return local;
    Result<PartitionCopy> copy = restoreCopy(folder, here.roster, words, 0, reading);
    if (!copy.ok() && !*isCurrent) warnOfOldFolder(folder, copy.error(), log);
    if (!copy.ok() || (*isCurrent && firstOffsetIn(local) <= firstOffsetIn(*copy))) return local;
    copy->partition = kNoPartition;
    return std::move(*copy);
}

Status refreshEdgeFolder(const MachineFolder& folder, const Membership& here, const RunWords& words,
                         const LogSink& log)
{
    PosixDisk disk;
    const auto lock = disk.lock(DataDirectory(folder.path).lock());
    // The command itself reports a machine that is running.
    if (!hasPartitionLog(folder, here) || !lock.ok()) return {};
    const PartitionCopy local{0, folder.path};
    const Result<bool> isCurrent = ranLast(folder, here.roster);
    if (!isCurrent.ok()) warnOfOldFolder(folder, isCurrent.error(), log);
    if (!isCurrent.ok() || (*isCurrent && firstOffsetIn(local) == 0)) return {};
    return restorePartition(folder, here.roster, words, local, Reading::kRecords);
}

}  // namespace foreshard
