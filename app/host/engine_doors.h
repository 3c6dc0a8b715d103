#pragma once
// What an engine in one process and the machines of a cluster have in common.
#include "engine/common/env/operator_watch.h"
#include "engine/common/env/real/posix_disk.h"
#include "engine/common/env/zmq/zmq_network.h"

#include <cstdint>
#include <memory>

namespace foreshard {

class NodeSupervisor;

// What an engine borrows from the machine that leads a cluster. That has locked the data directory,
// listens for everybody, and ends the process instead of closing the engine.
struct MachineDoors {
    std::shared_ptr<PosixDisk> disk;
    std::shared_ptr<ZmqNetwork> wires;
    Network* network = nullptr;  // of the parts
    Strand* control = nullptr;   // on which ControlOptions::member lives
    NodeSupervisor* nodes = nullptr;
    std::uint64_t cluster = 0;
};

// What those may fill who come from outside.
PeerBounds outsiderBounds();
PeerBounds producerBounds();
// With the real crash and hang for drills.
OperatorWatch operatorWatchOf(WitnessSlot& slot);

}  // namespace foreshard
