#pragma once
// The node of a simulated worker, and its links to the partition's other nodes.
#include "engine/cluster/nodes/worker_nodes.h"
#include "engine/simulation/partitions/cluster_context.h"
#include "engine/simulation/sim_engine.h"

namespace foreshard::sim {

class SimWorkerNode {
public:
    // Completes the seat. `strand` is the node's own.
    SimWorkerNode(ClusterContext& cluster, std::uint64_t stream, WorkerSeat seat, Strand& strand,
                  std::string directory, std::function<void(const Error&)> failed);

    NodeId id() const { return id_; }
    WorkerNodes& links() { return *links_; }
    // To become the owner, in this order.
    void configure(SimEngine::Options& engine);
    void complete(Term term, EngineOptions& engine);
    void lead(SimEngine& engine, const ReplicatedLog& log, const Roster& roster);

private:
    Result<NodeOptions> optionsFor(const NodeJob& job);

    ClusterContext& cluster_;
    std::uint64_t stream_;  // of the outputs
    const ClusterShape& shape_;
    std::string directory_;
    NodeId id_;
    ServiceNetwork& services_;
    BoxEnds boxEnds_;
    std::unique_ptr<CompiledJob> job_;
    std::optional<WorkerNodes> links_;
    std::optional<HostedNode> node_;
};

}  // namespace foreshard::sim
