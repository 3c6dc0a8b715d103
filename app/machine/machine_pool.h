#pragma once
// MachinePool connects the leader's NodePool to the membership list and the provisioner. After its
// construction, it is used on the control strand. It lives as long as the process.
#include "app/machine/machine_folder.h"
#include "app/provision/provisioner_thread.h"
#include "engine/cluster/membership/node_seats.h"
#include "engine/cluster/membership/roster_keeper.h"
#include "engine/control/pool/node_provider.h"

namespace foreshard {

class MachinePool final : public NodeProvider {
public:
    struct Leader {
        MachineFolder folder;
        Machine self;
        Strand& control;
        RosterKeeper& keeper;
        NodeSeats& seats;
    };

    MachinePool(Leader leader, ProvisionerSpec spec, const ControlOptions& control);

    PoolMembers members(Instant now) const override;
    std::uint32_t scaleMax() const override;
    std::optional<Status> outcome() const override { return provisioner_.outcome(); }
    void scale(Instant, std::uint32_t count) override { provisioner_.scale(count); }
    void dismiss(NodeId node) override;
    void remove(NodeId node) override;

private:
    // Of `cluster leave`, which repeats its request until the node is drained.
    struct Departure {
        Instant until;
        bool dismissed = false;
    };

    std::optional<std::uint32_t> ordinal(const Machine& machine) const;
    bool drain(const Machine& machine);

    Leader leader_;
    ProvisionerSpec spec_;
    std::map<std::string, Departure> departures_;  // by machine key
    ProvisionerThread provisioner_;
};

}  // namespace foreshard
