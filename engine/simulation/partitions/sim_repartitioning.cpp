#include "engine/simulation/partitions/sim_switch.h"

namespace foreshard::sim {
namespace {

// `cluster settings --partitions`, for any job.
class SimRepartitioning final : public SimSwitch {
public:
    using SimSwitch::SimSwitch;

private:
    Status plan(Change& change) override
    {
        change.next.partitions =
            1 + (change.old.partitions + process().below(3)) % kSimPartitionsMax;
        return {};
    }
    Status build(Change& change) override { return divide(change, context().job.schema); }
};

}  // namespace

std::unique_ptr<SimClient> startRepartitioning(ClusterContext& context, SimCluster& cluster,
                                               Instant end)
{
    return std::make_unique<SimRepartitioning>(context, cluster, end);
}

}  // namespace foreshard::sim
