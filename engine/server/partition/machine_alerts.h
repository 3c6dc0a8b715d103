#pragma once
// MachineAlerts is a machine's part in the diagnosis of its cluster. The leader evaluates the
// statuses of all jobs and shares the result, so that any machine can serve it, and report the loss
// of the quorum. Lives on the machine's strand, as long as the process.
#include "engine/cluster/partition/coordinator/partition_machine.h"
#include "engine/server/alerts/alert_monitor.h"
#include "engine/server/machine/machine_setup.h"

namespace foreshard {

class MachineAlerts {
public:
    // `options` outlives this object.
    MachineAlerts(const MachineOptions& options, Machine self, Strand& strand);

    // With the stored membership list, and after each change of its settings. May block.
    void configure(const Roster& roster);
    // Call before a service is added that refuses commands or replaces the status.
    void addTo(PartitionMachine::Options& machine);
    void connect(PartitionMachine& machine);
    // Call once a second, with PartitionMachine::snapshot() and JobSet::statuses(). `leads`: the
    // control log.
    void tick(std::optional<ClusterSnapshot> status, std::vector<ClusterSnapshot> jobs, bool leads);
    AlertMonitor& monitor() { return monitor_; }

private:
    Nanos silence() const { return strand_.now() - leaderHeardAt_; }
    Finding lostQuorum() const;
    bool speaksForSurvivors() const;
    void share();
    void takeShared(const ServicePeer& from, const SharedBytes& bytes);
    void answer(const std::string& client, const SharedBytes& bytes);

    const MachineOptions& options_;
    Machine self_;
    Strand& strand_;
    AlertMonitor monitor_;
    PartitionMachine* machine_ = nullptr;
    Instant startedAt_ = strand_.now();
    Instant leaderHeardAt_ = startedAt_;
    Instant statusAt_ = startedAt_;  // also while another machine leads
    Instant tickedAt_ = startedAt_;
    Instant sharedAt_;
    bool leads_ = false;
    std::shared_ptr<void> listener_;
};

}  // namespace foreshard
