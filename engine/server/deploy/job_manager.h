#pragma once
// The leader's side of managing the job (docs/internals/generations.md#tasks): it records versions,
// hands each ManageJobCommand to an edge, and follows the task to its outcome.
#include "engine/cluster/partition/coordinator/coordinator_service.h"

namespace foreshard {

// The stopping savepoint of JobAction::kStop.
inline constexpr char kOperatorStop[] = "stop-by-operator";

// Must be the last service, because it corrects the status.
std::unique_ptr<CoordinatorService> makeJobManager(const CoordinatorPort& port);
// The same for a job of the catalog, which has recorded the version with which the job began.
std::unique_ptr<CoordinatorService> makeCatalogJobManager(const JobVersion& first,
                                                          const CoordinatorPort& port);
// For a cluster without a job: refuses the commands that need one. Must be the first service.
std::unique_ptr<CoordinatorService> makeNoJobGate(const CoordinatorPort& port);

Error noJobYet();

}  // namespace foreshard
