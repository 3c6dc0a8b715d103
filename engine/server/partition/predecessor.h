#pragma once
// What a machine and its workers do about the previous generation at a switch
// (docs/internals/generations.md).
#include "engine/server/partition/worker_service.h"

namespace foreshard {

// In a partition's repository: the sinks whose rows an edit of the job replaces, one per line.
inline constexpr char kReplacedSinksObject[] = "replaced-sinks";
// Likewise: the first output stream of each earlier version whose rows a reprocessed job replaces.
inline constexpr char kEarlierStreamsObject[] = "earlier-streams";

// Until all partitions have run, a starting worker fences the previous generation's logs, and
// deletes the rows of a replaced job from its sinks. Must precede the service that fills sinks.
std::unique_ptr<WorkerService> makePredecessorService(const WorkerPort& port);

// Before the switch: claims each log, so that no worker can append unless the change is abandoned.
// kStale: a log does not end with its batch of `lastBatches`. Blocks.
Status fenceGeneration(const Roster& roster, const std::vector<std::uint64_t>& lastBatches);

// Creates the folder of the roster's generation, and deletes those of earlier ones.
// REQUIRES: no worker runs on this machine.
Status prepareGenerationFolder(Disk& disk, const MachineOptions& machine, const Roster& roster);

}  // namespace foreshard
