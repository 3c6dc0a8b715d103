#pragma once
// Restores a partition's earlier records from its log when a search needs them. A new owner has
// only those that recovery needed. The copy is deleted when it has not been used for a while.
#include "engine/server/partition/worker/worker_service.h"

namespace foreshard {

std::unique_ptr<WorkerService> makePastService(const WorkerPort& port);

}  // namespace foreshard
