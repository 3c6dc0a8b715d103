#pragma once
// Takes savepoints of a simulated cluster while faults occur. A little later, it copies each
// partition up to the cut, and checks that the copies agree on every shuffled row.
#include "engine/simulation/partitions/sim_cluster.h"

namespace foreshard::sim {

class SimBackups {
public:
    SimBackups(ClusterContext& context, SimCluster& cluster);

    void runUntil(Instant end);

private:
    void check(const std::vector<std::uint64_t>& cut);
    Result<SourcePosition> copy(std::uint32_t partition, std::uint64_t lastBatch);

    ClusterContext& context_;
    SimCluster& cluster_;
    SplitMix64 random_;
    ProcessId process_;
    Env env_;
    std::shared_ptr<BrokerLogs> logs_;
};

}  // namespace foreshard::sim
