#pragma once
// MachineForecasts gives a machine of a partitioned cluster its part in prediction and autoscaling:
// the predictor when the coordinator names this machine, and the provisioner while this machine is
// the coordinator. Lives as long as the process.
#include "engine/cluster/partition/capacity/capacity_service.h"
#include "engine/cluster/partition/coordinator/partition_machine.h"
#include "engine/server/forecast/predictor_hub.h"
#include "engine/server/machine/machine_setup.h"
#include "engine/server/provision/provisioner_thread.h"

namespace foreshard {

class MachineForecasts {
public:
    // `strand` is the machine's. `options` outlives this object.
    MachineForecasts(const MachineOptions& options, Machine self, Strand& strand);

    // With Roster::settings, before addTo() and after each change. Any thread that may block.
    void configure(const Bytes& settings);
    // Before addTo(). `take` is called on the strand while this machine leads.
    void shareLoadHistory(std::function<void(const LoadSeries&)> take)
    {
        host_.onLoadHistory = std::move(take);
    }
    // These two run on the strand.
    void addTo(PartitionMachine::Options& machine);
    void listen(ServiceNetwork& services);
    // For the coordinator of a job that a statement has created.
    MakeCoordinatorService jobService();
    // A request of such a job's partition. `reply` is called on another thread.
    void ask(std::uint64_t generation, const ServicePeer& from, const SharedBytes& request,
             PredictorHub::Reply reply);

private:
    Status read(const Bytes& settings);
    void adopt(const CapacitySettings& settings, const std::string& provisioner,
               const ProvisionerSpec& spec);
    std::optional<std::uint32_t> ordinal(const Machine& machine) const;
    void scale(std::uint32_t count);
    void leaderHeard();

    const MachineOptions& options_;
    Machine self_;
    Strand& strand_;
    std::unique_ptr<PredictorHub> hub_;  // null: this machine is never asked
    CapacityHost host_;
    std::string provisionerText_;
    ProvisionerSpec spec_;
    std::unique_ptr<ProvisionerThread> provisioner_;
    std::optional<Instant> ledAt_;
};

}  // namespace foreshard
