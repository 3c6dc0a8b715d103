#pragma once
// CommandDispatch takes the commands that need the details of the whole cluster, and passes each to
// the partitions, a cluster plan or a drill. Lives on the machine's strand.
#include "engine/cluster/overview/drill_driver.h"
#include "engine/cluster/overview/plan_driver.h"

namespace foreshard {

class CommandDispatch {
public:
    // Borrows the port.
    explicit CommandDispatch(const CoordinatorPort& port) : port_(port) {}

    static bool takes(const Command& command);
    // Always replies. REQUIRES: takes(command), and `status` has the partitions' details.
    void begin(const std::string& client, const Command& command, const ClusterSnapshot& status);
    // A worker's reply. False: it belongs to no request.
    bool take(std::uint32_t partition, CommandReply& reply)
    {
        return relay_.take(partition, reply);
    }
    void tick();
    // While true, the cluster's status must have current details.
    bool needsDetails() const { return plans_.hasOpenPlan(); }
    // REQUIRES: the details have been added.
    void complete(ClusterSnapshot& status);

private:
    Status dispatch(const std::string& client, const Command& command,
                    const ClusterSnapshot& status);

    const CoordinatorPort& port_;
    CommandRelay relay_{port_};
    JournalStore store_{port_};
    PlanDriver plans_{port_, relay_, store_};
    DrillDriver drills_{port_, store_};
};

}  // namespace foreshard
