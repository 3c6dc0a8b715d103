#pragma once
// What a machine and its workers do about the previous generation at a switch
// (docs/internals/generations.md).
#include "engine/cluster/worker/predecessor_steps.h"
#include "engine/server/partition/worker/worker_service.h"

namespace foreshard {

// Borrows `options`.
std::unique_ptr<PredecessorSteps> makePredecessorSteps(const WorkerPort& port,
                                                       const EngineHostOptions& options);

// Before the switch: claims each log, so that no worker can append unless the change is abandoned.
// kStale: a log does not end with its batch of `lastBatches`. Blocks.
Status fenceGeneration(const Roster& roster, const std::vector<std::uint64_t>& lastBatches);

// Creates the folder of the roster's generation, and deletes those of earlier ones.
// REQUIRES: no worker runs on this machine.
Status prepareGenerationFolder(Disk& disk, const MachineOptions& machine, const Roster& roster);

}  // namespace foreshard
