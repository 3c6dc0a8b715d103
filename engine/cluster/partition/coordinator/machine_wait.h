#pragma once
// MachineWait delays the first assignment of a new cluster until its machines run, for a minute at
// most. Otherwise the first machine would start every partition, and most of them would move at
// once. Pure.
#include "engine/cluster/partition/coordinator/partition_placement.h"

namespace foreshard {

class MachineWait {
public:
    // Nothing is delayed for fewer than two `machines`.
    MachineWait(const CoordinatorView& view, std::uint32_t machines);

    // Adds an event when the wait begins, and when it ends without all machines.
    bool continues(const CoordinatorView& view, std::vector<Say>& events);

private:
    std::uint32_t machines_;  // 0: the wait is over
    bool isAnnounced_ = false;
};

}  // namespace foreshard
