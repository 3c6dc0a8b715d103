#pragma once
// What the parts of WorkerNodes know of their worker and of its engine.
#include "engine/cluster/nodes/hosted_node.h"
#include "engine/cluster/partition/coordinator/service_network.h"
#include "engine/common/model/cluster.h"
#include "engine/control/control_driver.h"
#include "engine/storage/control_log/replicated_log.h"

namespace foreshard {

struct WorkerSeat {
    Env env;  // the strand of the links, and the network within the process
    ServiceNetwork& services;
    std::uint32_t partition = 0;
    Machine self;                          // `node` is the number of the worker's node
    std::vector<OperatorMark> marks = {};  // that earlier processes have left here
    // These three concern the worker's node. Any thread may call them.
    std::function<void(NodeStart)> beginNode = {};
    std::function<NodePulse()> pulse = {};
    std::function<void(Nanos)> freezeNode = {};
    // The worker is the target of a move, and has all shards. Called repeatedly, on the strand.
    Strand::Task onShardsArrived = {};

    bool isHome(NodeId node) const { return node == self.node; }
};

// The engine of a worker that owns its partition.
struct PartitionEngine {
    NodeJob job;
    // Any thread may call these two.
    std::function<void(std::function<void(ControlDriver&)>)> withControl = {};
    std::function<void(const StandStill&)> holdBack = {};
    const ReplicatedLog* log = nullptr;  // read on the control strand
    StandbyFor standby = StandbyFor::kNone;
    Network* network = nullptr;  // of the engine's parts, which signs for a zmq: sink; may be null
};

}  // namespace foreshard
