#pragma once
// Answers MachineLogCommand in a cluster: the coordinator asks the machine, which reads its file.
#include "engine/cluster/membership/machine_door.h"
#include "engine/cluster/partition/coordinator/coordinator_service.h"

namespace foreshard {

std::unique_ptr<CoordinatorService> makeLogRelay(const CoordinatorPort& port);

// Serves the log in `folder` until the result is destroyed. Call on `strand`, that of `door`.
std::shared_ptr<void> serveMachineLog(const std::string& folder, const MachineDoor& door,
                                      ServiceNetwork& services, Strand& strand);

}  // namespace foreshard
