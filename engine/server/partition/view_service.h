#pragma once
// Connects the --pg-listen server of any machine to the ViewFeed of each partition's owner.
#include "engine/server/partition/worker/worker_service.h"
#include "engine/server/pgwire/server.h"

namespace foreshard {

std::unique_ptr<WorkerService> makeViewService(const WorkerPort& port);

// Starts the machine's server, if it has one. Replies arrive while the result lives.
// REQUIRES: called on `strand`.
std::shared_ptr<void> serveViews(const MachineOptions& machine, const Roster& roster,
                                 ServiceNetwork& services, Strand& strand,
                                 pg::CatalogAccess* catalog);

}  // namespace foreshard
