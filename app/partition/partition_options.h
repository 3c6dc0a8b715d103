#pragma once
// Turns the settings of a partitioned cluster into the options of its workers.
#include "app/host/run_options.h"
#include "engine/cluster/partition/log/partition_log.h"

namespace foreshard {

std::string partitionFolder(const std::string& machineData, std::uint32_t partition);

// The --replica URI of the job's first broker, with its login. kInvalid: the job has none.
Result<std::string> replicaOfSource(const RunWords& words);

// What all partitions have in common. kInvalid or kUnsupported name what the cluster cannot run.
Result<EngineHostOptions> partitionedJobOptions(RunWords words, const Roster& roster);
// Of one partition, in the directory `words.data`. Connects to nothing.
Result<EngineHostOptions> partitionOptions(const RunWords& words, const Roster& roster,
                                           std::uint32_t partition);
// Stores the job and the repository in a partition's directory, unless they are there already.
Status bindPartition(PosixDisk& disk, const EngineHostOptions& options, const Roster& roster);
// Asks the repository whether the partition has run. REQUIRES: bindPartition().
Result<PartitionLogOptions> partitionLogOptions(Disk& disk, const EngineHostOptions& options);

// Sentences on what limits the job's scaling: sources that are not divided, and shuffles.
Result<std::vector<std::string>> scalingNotes(const EdgeOptions& edge, std::uint32_t partitions);
std::optional<std::string> relativeSinkWarning(const SinkUri& sink);
// For a new cluster, whose sinks cannot be changed later. kInvalid: another job has written one.
Status checkUnusedSinkFiles(const EngineHostOptions& job, const Roster& roster);
// kInvalid: the state or the sinks of `before` do not fit `now`.
Status checkSameJob(const EngineHostOptions& before, const EngineHostOptions& now);

}  // namespace foreshard
