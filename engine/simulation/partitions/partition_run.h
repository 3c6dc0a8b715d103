#pragma once
// `simulate --faults partitions`: the seed draws a partitioned cluster, its job and its faults.
// After the faults end, the cluster must catch up with exact results and outputs.
#include "engine/simulation/simulation.h"

namespace foreshard::sim {

enum class PartitionScenario : std::uint8_t {
    kFaults,
    kLostTails,    // streams lose their newest messages
    kLostCopies,   // so does a machine; the job may stop instead
    kGenerations,  // the number of partitions changes during the faults
    kProducers,    // the input is pushed
    kSinkChanges,  // sinks are added and removed during the faults
    kChanges,      // the job is changed by every method of the planner during the faults
    kMoves         // a partition moves repeatedly, and its new owners fail
};

// By the word after `--faults`.
std::optional<PartitionScenario> partitionScenarioNamed(std::string_view word);

// Uses the seed, the length and onLine of `options`.
SimulationReport simulatePartitions(const SimulationOptions& options, PartitionScenario scenario);

}  // namespace foreshard::sim
