#pragma once
// What operators ask of a simulated cluster for its shards and the members of its control log. Each
// kind is drawn from a seed of its own, so that histories without it stay what they were. Pure.
#include "engine/common/base/time.h"
#include "engine/common/model/command.h"
#include "engine/simulation/cluster_shape.h"

#include <cstdint>
#include <vector>

namespace foreshard::sim {

struct PlannedCommand {
    Nanos at{0};  // from the begin of the faults
    CommandBody body;
};

// Splits and merges, in half of the runs. Numbers that no shard has yet, or any more, are refused.
std::vector<PlannedCommand> drawReshards(std::uint64_t seed, Nanos span, const ClusterShape& shape);
// Plans of several steps, some at once, and their ends.
std::vector<PlannedCommand> drawPlans(std::uint64_t seed, Nanos span, const ClusterShape& shape);
// Standbys that operators give and take.
std::vector<PlannedCommand> drawStandbys(std::uint64_t seed, Nanos span, const ClusterShape& shape);
// Changes of the node count.
std::vector<PlannedCommand> drawScalings(std::uint64_t seed, Nanos span, const ClusterShape& shape);
// The member that leads ends or is heard by nobody, and disks of members are slow.
std::vector<PlannedCommand> drawElections(std::uint64_t seed, Nanos span,
                                          const ClusterShape& shape);

// Savepoints that are created, restored several times, and sometimes released.
std::vector<PlannedCommand> drawPins(std::uint64_t seed, Nanos length, const ClusterShape& shape);

}  // namespace foreshard::sim
