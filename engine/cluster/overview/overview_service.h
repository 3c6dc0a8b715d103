#pragma once
// The coordinator's services for one view of the cluster. One adds the details of all partitions
// and the recovery estimates to the status, and relays the commands that name shards. The other
// keeps the events for later leaders.
#include "engine/cluster/partition/coordinator/coordinator_service.h"

namespace foreshard {

std::unique_ptr<CoordinatorService> makeOverviewService(const CoordinatorPort& port);
std::unique_ptr<CoordinatorService> makeEventService(const CoordinatorPort& port);
// Keeps fewer events, for the jobs of the catalog: they share the control log's 1,000 blobs.
std::unique_ptr<CoordinatorService> makeShortEventService(const CoordinatorPort& port);

}  // namespace foreshard
