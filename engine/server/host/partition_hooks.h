#pragma once
// What a worker of a cluster adds to its engine. Such an engine is never closed: the
// worker exits instead.
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/zmq/zmq_network.h"
#include "engine/connectors/sink/sink_driver.h"
#include "engine/job/assembly/engine_parts.h"

namespace foreshard {

struct PartitionHooks {
    std::uint64_t stream = 0;  // by which the sinks know the partition
    // The worker's node uses both before the engine starts. The disk has its repository.
    std::shared_ptr<PosixDisk> disk;
    std::shared_ptr<ZmqNetwork> wires;
    std::function<std::unique_ptr<Network>()> makeNetwork;  // of the parts
    NodeSupervisor* nodes = nullptr;
    // Called after `complete`, and only if the worker has a sink.
    std::function<void(SinkDriver::Options&)> adjustSink = [](SinkDriver::Options& /*sink*/) {};
    // Adds the control log and the replica, before any part starts. May block.
    std::function<Status(Env& control, EngineOptions&)> complete;
};

}  // namespace foreshard
