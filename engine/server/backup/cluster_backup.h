#pragma once
// Backs up a running partitioned cluster through one of its machines. Blocks.
#include "engine/cluster/partition/savepoint/savepoint_messages.h"
#include "engine/server/backup/backup_folder.h"
#include "engine/server/partition/partition_copies.h"

namespace foreshard {

// The job's SQL in the folder of a backup.
inline constexpr char kBackupStatements[] = "job.sql";

struct ClusterBackup {
    MachineFolder folder;
    Membership here;
    RunWords words;
    std::string to;
    bool stops = false;                 // the sources stay stopped
    bool withHistory = false;           // all the input that the logs retain
    bool withOlderCheckpoints = false;  // for `ctl rewind`
    bool isCatalogOnly = false;
    Nanos patience = 60s;  // for the savepoint
    // Sends a command to the leader; a refusal is an error. Any thread.
    std::function<Result<CommandReply>(const Command&)> ask;
    std::function<void(const std::string&)> say;
    // Of a step that takes long. Any thread.
    std::function<void(const std::string&)> sayProgress = [](const std::string& /*text*/) {};
};

// Repeats a savepoint that fails for a passing reason.
Result<SavepointCut> takeSavepoint(const ClusterBackup& request, const std::string& name);
// Copies the partition logs up to the savepoint into `request.to`. The checkpoints stay in the
// cluster's repository, so the result is valid only as long as the savepoint.
Result<SavedJob> copyLogs(const ClusterBackup& request, const SavepointCut& cut);
// copyLogs() for a job whose sources are stopped. It takes checkpoints if the copy needs them.
Result<SavedJob> copyStoppedJob(const ClusterBackup& request, const SavepointCut& cut);
// Waits until checkpoints cover what the shards have applied. Gives up after a failure.
void checkpointShards(const ClusterBackup& job, Nanos patience);
// Saves the deployed job, and on a control machine the catalog.
Status backUpCluster(const ClusterBackup& request);

}  // namespace foreshard
