#pragma once
// The status of an undivided cluster is that of its engine, with the machines and their Raft log.
// There is none while the engine does not run. The engine in turn keeps the history and the list of
// events, so it receives the coordinator's events (FORMAT.md).
#include "engine/cluster/partition/coordinator/coordinator_service.h"

namespace foreshard {

inline constexpr char kClusterNewsService[] = "cluster-news";

// Must be the coordinator's first service, because it replaces the status.
std::unique_ptr<CoordinatorService> makeUndividedStatus(const CoordinatorPort& port);

// Adds what only the coordinator knows to a snapshot of the engine.
void addClusterFacts(ClusterSnapshot& engine, const ClusterSnapshot& cluster);

}  // namespace foreshard
