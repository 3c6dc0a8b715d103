#pragma once
// The part of the coordinator that runs the console's statements on the catalog, each text on a
// thread of its own (engine/server/deploy/FORMAT.md).
#include "engine/cluster/partition/coordinator/coordinator_service.h"
#include "engine/server/pgwire/server.h"

namespace foreshard {

// `server` has a catalog, and lives as long as the process.
std::unique_ptr<CoordinatorService> makeStatementService(pg::Server& server,
                                                         const CoordinatorPort& port);

}  // namespace foreshard
