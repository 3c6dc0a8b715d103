#pragma once
// One machine of a partitioned cluster: PartitionMachine on real threads, sockets and processes.
#include "engine/server/machine/machine_setup.h"

namespace foreshard {

// Runs until the machine is stopped, removed or has failed. The process must then end with _exit.
Status servePartitions(MachineOptions options);

}  // namespace foreshard
