#pragma once
// Runs the leader's tasks on an edge, each as a `foreshard cluster task` process with the
// credentials and working directory of `serve`.
#include "engine/cluster/partition/coordinator/service_network.h"
#include "engine/server/machine/machine_folder.h"

namespace foreshard {

// The result must live as long as the process. Unless `isAllowed`, every task is refused.
std::shared_ptr<void> serveJobTasks(const MachineFolder& folder, ServiceNetwork& services,
                                    bool isAllowed);

}  // namespace foreshard
