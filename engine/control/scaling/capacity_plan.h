#pragma once
// Projects the node count over the next day by applying the autoscaler's rules to the forecast and
// to declared load. The projection is for display; CapacityCore decides again at each tick. Pure.
#include "engine/common/model/scaling/autoscale.h"

#include <vector>

namespace foreshard {

// By time, starting with the orders in progress. Empty unless the mode is `auto`.
std::vector<PlannedAction> planCapacity(const CapacitySnapshot& now);

}  // namespace foreshard
