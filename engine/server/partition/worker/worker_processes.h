#pragma once
// Runs a machine's workers as child processes. A worker's standard input is its channel: the worker
// exits when the channel closes, so it outlives neither this process nor a restart in place.
// Destroy it only while it isIdle().
#include "engine/cluster/partition/coordinator/partition_machine.h"
#include "engine/cluster/partition/repair/repair_driver.h"
#include "engine/server/machine/machine_setup.h"
#include "engine/server/partition/worker/worker_channel.h"

namespace foreshard {

class WorkerProcesses final : public PartitionWorkers {
public:
    using Route = std::function<void(std::uint32_t partition, Routed)>;

    // `follower` gets the failures that end the machine.
    WorkerProcesses(const MachineOptions& options, Strand& strand)
        : options_(options), strand_(strand)
    {
    }
    // REQUIRES: called before start().
    void reportTo(Agent& agent, Route route, RepairDriver& repairs)
    {
        agent_ = &agent;
        route_ = std::move(route);
        repairs_ = &repairs;
    }
    bool isIdle() const { return children_.empty(); }
    bool runs(std::uint32_t partition) const { return children_.contains(partition); }

    void start(std::uint32_t partition, Epoch epoch) override;
    void assign(const PartitionAssignment& row) override;
    void deliver(Routed routed) override;
    void stop(std::uint32_t partition) override;
    void kill(std::uint32_t partition) override;
    void relay(std::uint32_t partition, const std::string& client, SharedBytes command) override;
    void sendTimes(std::uint32_t partition, const std::vector<TableTime>& times) override;

private:
    struct Child {
        pid_t process = -1;
        UniqueFd channel;
        std::unique_ptr<WorkerOutbox> outbox = {};
    };

    Result<Child> spawn(std::uint32_t partition, Epoch epoch) const;
    // On a thread of its own, until the worker has exited.
    void watch(std::uint32_t partition, pid_t process, int channel);
    void take(std::uint32_t partition, const WorkerMessage& message);
    void send(std::uint32_t partition, WorkerMessage message);
    void takeLosses(std::uint32_t partition, BytesView body);

    const MachineOptions& options_;
    Strand& strand_;
    Agent* agent_ = nullptr;
    Route route_;
    RepairDriver* repairs_ = nullptr;
    std::map<std::uint32_t, Child> children_;
};

}  // namespace foreshard
