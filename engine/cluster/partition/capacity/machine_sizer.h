#pragma once
// MachineSizer brings a partitioned cluster to a wanted number of node machines. It orders
// machines, and releases one only after the coordinator has drained it. The coordinator fills a new
// machine by itself. Level-triggered, so a new leader needs only the roster and the table. Pure.
#include "engine/cluster/partition/coordinator/coordinator_view.h"
#include "engine/control/pool/node_pool.h"
#include "engine/control/pool/provision_orders.h"

namespace foreshard {

class MachineSizer {
public:
    // None: the operator has started the machine, and it is never released.
    using Ordinal = std::function<std::optional<std::uint32_t>(const Machine&)>;
    struct Wish {
        std::uint32_t machines = 0;  // 0: the provisioner is left alone
        std::string limit = {};      // why that is fewer than the load needs
    };
    struct Steps {
        std::optional<std::uint32_t> scale = {};  // for the provisioner
        std::vector<Machine> drain = {};          // repeated with every tick
        std::vector<std::string> remove = {};     // stopped machines, from the roster
    };

    // `timeout`: for a machine to arrive.
    MachineSizer(const CoordinatorView& view, Ordinal ordinal, Nanos timeout);

    // `outcome`: of the newest scale; none while it is in progress.
    Steps tick(Instant now, const Wish& wish, const std::optional<Status>& outcome,
               Effects& effects);
    // As of the last tick.
    const PoolStatus& status() const { return status_; }

private:
    using Host = CoordinatorView::Host;
    struct Target {
        std::uint32_t scale = 0;
        std::set<std::string> surplus = {};
        std::string limit = {};
    };

    bool isCordoned(const Host& host) const;
    bool isLive(const Host& host) const;
    bool hasWork(const Host& host) const;
    bool isFilled(const Host& host) const;
    Target target(const Wish& wish) const;
    ProvisionOrders::Demand demandOf(const Target& target) const;
    void announce(Instant now, Effects& effects);
    std::vector<std::string> stoppedMachines(Instant now);
    void report(const Wish& wish, const Target& target, Effects& effects);

    const CoordinatorView& view_;
    Ordinal ordinal_;
    Nanos timeout_;
    ProvisionOrders orders_;
    std::map<std::uint32_t, const Host*, std::greater<>> provisioned_;  // valid during a tick
    std::set<std::string> draining_;                                    // since an earlier tick
    std::map<std::string, Instant> stoppedSince_;
    PoolStatus status_;
};

}  // namespace foreshard
