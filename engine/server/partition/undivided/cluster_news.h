#pragma once
// Passes the coordinator's events and facts to the engine of an undivided cluster, which keeps the
// cluster's history.
#include "engine/server/partition/worker/worker_service.h"

namespace foreshard {

class WorkerNodes;

std::unique_ptr<WorkerService> makeClusterNewsService(const WorkerPort& port, WorkerNodes& nodes);

}  // namespace foreshard
