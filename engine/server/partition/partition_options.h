#pragma once
// Turns the settings of a cluster into the options of its workers.
#include "engine/cluster/membership/partition_count.h"
#include "engine/cluster/partition/log/partition_log.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/server/host/run_options.h"

namespace foreshard {

// Has the partitions of the roster's generation.
std::string generationFolder(const std::string& machineData, const Roster& roster);
std::string partitionFolder(const std::string& generationData, std::uint32_t partition);
std::string partitionFolder(const std::string& machineData, const Roster& roster,
                            std::uint32_t partition);
// The file, subject or part of a table that the partition writes.
SinkUri sinkOfPartition(const SinkUri& sink, const Roster& roster, std::uint32_t partition);

// The --replica URI of the job's first broker, with its login; empty if it has none.
Result<std::string> replicaOfSource(const RunWords& words);

// What all partitions have in common. kInvalid or kUnsupported name what the cluster cannot run.
Result<EngineHostOptions> partitionedJobOptions(RunWords words, const Roster& roster);
// Of one partition, in the directory `words.data`. Connects to nothing.
Result<EngineHostOptions> partitionOptions(const RunWords& words, const Roster& roster,
                                           std::uint32_t partition);
// Stores the job and the repository in a partition's directory, unless they are there already.
Status bindPartition(PosixDisk& disk, const EngineHostOptions& options, const Roster& roster);
// Asks the repository whether the partition has run, and gives the directory the job of its
// JobRecord. REQUIRES: bindPartition().
Result<PartitionLogOptions> partitionLogOptions(Disk& disk, const EngineHostOptions& options);
// Replaces `directory` with as much of the partition's past as `sinks` need. False: records are
// gone, so not all their outputs can be regenerated. Errors as copyPartition().
Result<bool> copyPartitionHistory(EngineHostOptions options, const Roster& roster,
                                  const std::string& directory, const std::vector<SinkUri>& sinks);

// Sentences on what limits the job's scaling: sources that are not divided, and shuffles.
Result<std::vector<std::string>> scalingNotes(const EdgeOptions& edge, std::uint32_t partitions);
std::optional<std::string> relativeSinkWarning(const SinkUri& sink);
// Deletes the checkpoints and logs of a generation. `shuffles` are the stages that may have logs.
// Blocks.
Status deleteJobStorage(const Roster& roster, std::uint64_t generation, std::uint32_t partitions,
                        const std::vector<std::uint32_t>& shuffles);
// kNotFound: the source is one file, which this machine lacks.
Status checkSourceFile(const SourceUri& uri, const RunWords& words, const std::string& machine);
// For a new cluster. kInvalid: another job has written one.
Status checkUnusedSinkFiles(const EngineHostOptions& job, const Roster& roster);

}  // namespace foreshard
