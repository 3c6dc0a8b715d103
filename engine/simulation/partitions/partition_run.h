#pragma once
// `simulate --faults partitions`: the seed draws a partitioned cluster, its job and its faults.
// After the faults end, the cluster must catch up with exact results and outputs.
#include "engine/simulation/simulation.h"

namespace foreshard::sim {

// Uses the seed, the length and onLine of `options`.
SimulationReport simulatePartitions(const SimulationOptions& options);

}  // namespace foreshard::sim
