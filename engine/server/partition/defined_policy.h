#pragma once
// A partition remembers its checkpoint policy. This service applies that of a catalog job's
// definition once after each change of it, so a later `ctl policy` lasts until the next change.
#include "engine/server/partition/worker/worker_service.h"

namespace foreshard {

std::unique_ptr<WorkerService> makeDefinedPolicyService(const WorkerPort& port);

}  // namespace foreshard
