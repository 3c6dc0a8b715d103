#include "engine/cluster/partition/coordinator/machine_wait.h"

#include <algorithm>
#include <utility>

namespace foreshard {

MachineWait::MachineWait(const CoordinatorView& view, std::uint32_t machines)
    : machines_(view.table().version == 0 && machines > 1 ? machines : 0)
{
}

bool MachineWait::continues(const CoordinatorView& view, std::vector<Say>& events)
{
    constexpr Nanos kWaitMax = 1min;
    if (machines_ == 0) return false;
    const auto ready = std::ranges::count_if(view.hosts(), [&view](const auto& one) {
        return PartitionPlacement::fitness(view, view.table(), one.first)
               == PartitionPlacement::Fitness::kHealthy;
    });
    const std::string all = std::to_string(machines_) + " machines";
    if (std::cmp_less(ready, machines_)) {
        if (!std::exchange(isAnnounced_, true))
            events.push_back({EventSeverity::kInfo, EventCode::kPartitionAssigned,
                              "the partitions wait up to a minute for " + all});
        if (view.now() < kWaitMax) return true;
        events.push_back({EventSeverity::kWarning, EventCode::kPartitionAssigned,
                          "only " + std::to_string(ready) + " of " + all
                              + " run: the partitions start without the others"});
    }
    machines_ = 0;
    return false;
}

}  // namespace foreshard
