#pragma once
// Decides from a status whether a cluster has started. Pure.
#include "engine/common/model/cluster.h"
#include "engine/common/model/status/snapshot.h"

namespace foreshard {

struct StartObstacle {
    std::string machine;  // whose log explains it; may be empty
    std::string text;
    bool isProblem = false;  // waiting is unlikely to help
};

// Nothing if `machines` are up and vote, and every partition runs.
std::optional<StartObstacle> startObstacle(const ClusterSnapshot& snapshot,
                                           const std::vector<Machine>& machines);
// Whether the machines' numbers of partitions differ by one at most.
bool arePartitionsSpread(const ClusterSnapshot& snapshot, const std::vector<Machine>& machines);

}  // namespace foreshard
