#pragma once
// What a plan reckons a shard with. The engine's planner and the console's preview of a move share
// it, so that both say the same.
#include "engine/common/model/load.h"

namespace foreshard {

// `ahead` is forecast for the next three seconds; what is `waiting` counts as if it were worked off
// in six.
constexpr Ppm plannedLoad(Ppm ahead, Ppm waiting) { return clampPpm(ahead + waiting / 6.0); }

}  // namespace foreshard
