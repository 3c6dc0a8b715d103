#pragma once
// Applies what `cluster settings` has changed in a partition's job, before its engine starts: fills
// added sinks, and notes from when a new lateness or keep applies. FORMAT.md gives the steps.
#include "engine/server/partition/worker/worker_service.h"

namespace foreshard {

// As copyPartitionHistory().
using CopyHistory = std::function<Result<bool>(EngineHostOptions, const Roster&, const std::string&,
                                               const std::vector<SinkUri>&)>;

Status applyJobChanges(const WorkerPort& port, const EngineHostOptions& options,
                       CopyHistory copyHistory);

}  // namespace foreshard
