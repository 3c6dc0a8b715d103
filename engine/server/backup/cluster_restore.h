#pragma once
// Gives a new partitioned cluster the state of a backup or of a stopped run. Blocks.
#include "engine/common/base/log.h"
#include "engine/server/backup/backup_folder.h"
#include "engine/server/host/run_options.h"

namespace foreshard {

// The encoded plan of the saved job, without its shuffles and slots if the state is to be divided
// among other `partitions`. Empty unless that job has the compiled query.
Result<std::string> planToContinue(const SavedJob& job, const StreamSchema& compiled,
                                   std::uint32_t partitions);

// Writes the logs and checkpoints of the cluster's partitions, which nothing uses until the roster
// is stored. A refusal writes nothing. kInvalid: the job differs. kUnsupported names what cannot be
// divided among another number of partitions. `sinkPatience` is for a job that is still running:
// its sinks get so long to reach the savepoint, and one that differs then is refused.
// `prepareSinks` runs after the checks of the state.
Status seedCluster(const SavedJob& job, RunWords words, const Roster& roster, const LogSink& log,
                   std::optional<Nanos> sinkPatience = {},
                   const std::function<Status()>& prepareSinks = {});

}  // namespace foreshard
