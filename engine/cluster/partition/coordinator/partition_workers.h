#pragma once
// The workers of one machine: child processes, or simulated engines. All calls are made on the
// machine's strand and must not block. Outcomes are posted to PartitionMachine::agent(), never
// reported from within a call.
#include "engine/common/model/scaling/partition_table.h"

#include <vector>

namespace foreshard {

class PartitionWorkers {
public:
    virtual ~PartitionWorkers() = default;
    // Exactly one Agent::workerEnded() follows, also if the worker cannot be started.
    // REQUIRES: the partition's previous worker on this machine has been reported as ended.
    // `epoch`: 0 for a guest.
    virtual void start(std::uint32_t partition, Epoch epoch) = 0;
    // A worker does nothing before its first row. A guest that the row names as the owner claims
    // the partition; an owner that it no longer names exits at once.
    virtual void assign(const PartitionAssignment& row) = 0;
    // To the worker of `routed.to.partition`, if there is one. The message may be dropped.
    virtual void deliver(Routed routed) = 0;
    // Asks the worker to checkpoint and exit. The agent calls kill() if that takes too long.
    virtual void stop(std::uint32_t partition) = 0;
    virtual void kill(std::uint32_t partition) = 0;
    // Delivers `command` to the engine's kOutsideDoor with the sender `client`, a name that begins
    // with "peer:" and includes the client's role. The message may be dropped.
    virtual void relay(std::uint32_t partition, const std::string& client, SharedBytes command) = 0;
    // For EdgeOptions::clusterTimes. The message may be dropped.
    virtual void sendTimes(std::uint32_t partition, const std::vector<TableTime>& times) = 0;
};

}  // namespace foreshard
