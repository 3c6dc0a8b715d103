#pragma once
// The machines of a simulated partitioned cluster, as an operator sees them.
#include "engine/simulation/partitions/sim_machine.h"

namespace foreshard::sim {

class SimCluster {
public:
    static constexpr std::uint32_t kControlMachines = 3;

    // The first machines keep the control log, and the first `idle` of them run no workers.
    SimCluster(ClusterContext& context, std::uint32_t machines, std::uint32_t idle);

    std::deque<SimMachine>& machines() { return machines_; }
    // The first machine that considers itself the leader, or else machine 0.
    std::uint32_t leader() const;
    // The one with the highest epoch; may be null.
    SimWorker* workerOf(std::uint32_t partition) const;
    void send(std::uint32_t machine, CommandBody body, std::uint32_t partition = kNoPartition);
    // Returns the id that it gives to the command.
    std::uint64_t send(std::uint32_t machine, Command command);
    // A move, split or merge of some of `shards`.
    static CommandBody drawPlan(SplitMix64& random, std::uint32_t shards, std::uint32_t nodes);

    // Each returns what is wrong, or nothing.
    // By the coordinator's status, every partition is running, and in exactly one worker.
    std::string checkRunning();
    std::string checkCaughtUp();
    std::string checkResults();
    // Runs the world until `check` passes. After a minute, reports a violation of `checker`.
    bool await(const char* checker, const std::function<std::string()>& check);
    // Kills the leader or transfers leadership. No worker elsewhere may restart or restore a shard.
    bool changeLeader(bool kill);

private:
    ClusterContext& context_;
    std::deque<SimMachine> machines_;
    ClusterSnapshot status_;  // of the last checkRunning()
};

}  // namespace foreshard::sim
