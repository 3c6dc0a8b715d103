#pragma once
// One machine of a simulated partitioned cluster: the real PartitionMachine and Raft member, and
// its workers. Only traffic between machines uses the world's network and suffers its faults. The
// control log and the partitions have separate disks. Call it from no strand.
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"
#include "engine/simulation/partitions/sim_worker.h"

namespace foreshard::sim {

// On the world's network. Every machine with the role control forwards chunks.
std::string producerAddressOf(std::uint32_t machine);

class SimMachine {
public:
    using Workers = std::map<std::uint32_t, std::unique_ptr<SimWorker>>;  // by partition

    SimMachine(ClusterContext& cluster, std::uint32_t index);
    ~SimMachine();

    // Does nothing if the machine is running.
    void start();
    void kill(Ending ending);
    // As on SIGTERM; the machine then starts again after `downFor`.
    void restartGracefully(Nanos downFor);
    void pause(Nanos span);
    // Kills the machine and replaces the disk of its partitions.
    void loseDisk();
    void fillDisks(std::uint64_t room, Nanos span);
    // In this direction only.
    void cutLinkTo(const Machine& other, Nanos span);
    // As `ctl` on the machine's local socket. Replies are counted as "commands_accepted" and
    // "commands_refused".
    void send(const Command& command);

    bool leads() const;
    // Empty unless the coordinator runs here.
    std::optional<ClusterSnapshot> snapshot();
    const Roster& roster() const { return roster_; }
    const Workers& workers() const { return workers_; }

private:
    class Process;

    ClusterContext& cluster_;
    std::uint32_t index_;
    Roster roster_;  // stored
    SimDisk& logDisk_;
    SimDisk* dataDisk_;
    std::map<std::string, Instant> cutUntil_;  // by dialedName()
    Workers workers_;
    std::unique_ptr<Process> process_;
};

}  // namespace foreshard::sim
