#pragma once
// WorkerNode is the part of a worker that exists whether or not the worker owns its partition: its
// node, the links to the partition's other nodes, and the disk and network that the engine will
// share. Lives as long as the process.
#include "engine/cluster/nodes/worker_nodes.h"
#include "engine/server/host/engine_host.h"
#include "engine/server/host/partition_hooks.h"
#include "engine/server/machine/machine_node.h"
#include "engine/server/machine/machine_setup.h"
#include "engine/server/partition/worker/worker_meter.h"

namespace foreshard {

class WorkerNode {
public:
    struct Options {
        Membership here;
        std::string machineData;
        std::shared_ptr<Repository> repository;    // null: the owner names it
        Strand::Task onShardsArrived;              // see WorkerSeat
        std::function<void(const Error&)> failed;  // the node cannot start
    };

    static Result<std::unique_ptr<WorkerNode>> open(const EngineHostOptions& engine,
                                                    ServiceNetwork& services, Options options);

    NodeId id() const { return id_; }
    WorkerNodes& links() { return *links_; }
    Strand& strand() { return strand_; }
    WorkerMeter& meter() { return meter_; }
    // To become the owner, in this order.
    void addHooks(PartitionHooks& hooks);
    void complete(Term term, EngineOptions& engine);
    void lead(EngineHost& engine, const ReplicatedLog& log);

private:
    WorkerNode() = default;

    NodeId id_;
    StandbyFor standby_ = StandbyFor::kNone;
    BoxEnds boxEnds_;
    std::atomic<bool> hasBegun_{false};
    SystemRandom random_;
    std::shared_ptr<PosixDisk> disk_ = std::make_shared<PosixDisk>();
    std::shared_ptr<ZmqNetwork> wires_;
    StrandThread strand_{"fs-links"};
    std::unique_ptr<MachineNode> node_;
    std::optional<WorkerNodes> links_;
    WorkerMeter meter_;
};

}  // namespace foreshard
