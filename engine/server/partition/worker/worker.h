#pragma once
// The process that runs one partition. It claims the partition log, restores the partition's
// directory from it, and runs an engine there. Standard input is the channel to the machine.
#include "engine/server/machine/machine_setup.h"

namespace foreshard {

// Ends the process. Returns only if no machine has started this process.
Status runWorker(const MachineOptions& options, std::uint32_t partition);

}  // namespace foreshard
