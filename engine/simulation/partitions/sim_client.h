#pragma once
// A client that acts on a simulated partitioned cluster while faults occur.
#include "engine/simulation/partitions/sim_cluster.h"

namespace foreshard::sim {

class SimClient {
public:
    virtual ~SimClient() = default;
    // What it still waits for; empty once it has finished.
    virtual std::string awaited() const = 0;
};

// Pushes each input partition of the job as a producer, through any of the control machines.
std::unique_ptr<SimClient> startProducers(ClusterContext& context);
// Adds and removes sinks until `end`.
std::unique_ptr<SimClient> startSinkChanges(ClusterContext& context, SimCluster& cluster,
                                            Instant end);
// Changes the number of partitions until `end`, and is sometimes killed or frozen.
std::unique_ptr<SimClient> startRepartitioning(ClusterContext& context, SimCluster& cluster,
                                               Instant end);

// Edits, reprocesses, repartitions, backs up, restores and rolls back the job of change_model.h
// until `end`, while its input expires or is replaced. Must exist before any worker starts.
std::unique_ptr<SimClient> startChanges(ClusterContext& context, SimCluster& cluster, Instant end);

}  // namespace foreshard::sim
