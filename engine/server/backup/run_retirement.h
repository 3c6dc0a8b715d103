#pragma once
// Clears the data directory of a stopped run for the first machine of a partitioned cluster. The
// run's files move into a folder within it, which then serves as a backup (FORMAT.md). Blocks.
#include "engine/server/machine/machine_folder.h"

namespace foreshard {

// The data directory of the run that `cluster init` would take over; empty if there is none.
std::string runToTakeOver(const MachineFolder& folder);
// An earlier take-over has begun to move the run's files, and has not created the cluster.
bool isRetiringRun(const MachineFolder& folder);
// May be repeated. From its start on, `run` refuses the directory.
Status retireRun(const MachineFolder& folder);

}  // namespace foreshard
