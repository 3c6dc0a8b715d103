#pragma once
// A part of a worker with a protocol of its own. It exists from the moment at which the worker has
// restored its partition as the owner, and lives as long as the process.
#include "engine/cluster/partition/coordinator/service_network.h"
#include "engine/server/host/engine_host.h"
#include "engine/server/machine/machine_setup.h"
#include "engine/storage/control_log/replicated_log.h"

namespace foreshard {

// All of it outlives the service.
struct WorkerPort {
    const MachineOptions& machine;
    const Membership& here;  // as of the start of the process
    std::uint32_t partition;
    ServiceNetwork& services;
    Network& network;    // within the process
    Strand& strand;      // for brief work; frames to and from other machines pass here
    PosixDisk& disk;     // has the partition's repository
    ReplicatedLog& log;  // the partition's control log; usable from complete() on
    Term claim;          // higher than that of every earlier owner
    // Whether no other worker has claimed the partition. Blocks.
    std::function<Result<bool>()> isOwner;
};

class WorkerService {
public:
    virtual ~WorkerService() = default;

    // These three are called once and in this order, on a thread that may block. During a live
    // move, the partition is paused meanwhile.
    virtual Status configure(EngineHostOptions& /*options*/) { return {}; }
    virtual Status complete(Env& /*control*/, EngineOptions& /*options*/) { return {}; }
    virtual void started(EngineHost& /*engine*/) {}
    // With each status of the engine, about twice a second, on one other thread.
    virtual void observe(const ClusterSnapshot& /*status*/) {}
};

using WorkerServices = std::vector<std::unique_ptr<WorkerService>>;

}  // namespace foreshard
