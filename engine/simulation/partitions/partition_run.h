#pragma once
// `simulate --faults partitions`: the seed draws a partitioned cluster, its job and its faults.
// After the faults end, the cluster must catch up with exact results and outputs.
#include "engine/simulation/simulation.h"

namespace foreshard::sim {

enum class BrokerLoss : std::uint8_t {
    kNone,
    kTails,          // `--faults lost-tails`: streams lose their newest messages
    kTailsAndCopies  // `--faults lost-copies`: so does a machine; the job may stop instead
};

// Uses the seed, the length and onLine of `options`.
SimulationReport simulatePartitions(const SimulationOptions& options,
                                    BrokerLoss loss = BrokerLoss::kNone);

}  // namespace foreshard::sim
