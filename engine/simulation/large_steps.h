#pragma once
// The fault word `large-steps`: splits, merges and restarts meet shards that have work left.
#include "engine/common/env/sim/faults.h"
#include "engine/simulation/planned_commands.h"

#include <algorithm>

namespace foreshard::sim {

inline void enlargeSteps(ClusterShape& shape, FaultPlan& plan)
{
    constexpr int kRestarts = 4;
    SplitMix64 random(plan.seed);
    shape.sink = true;
    plan.network.delayMax = 5ms * (1 + random.below(4));
    for (int i = 1; i <= kRestarts; ++i)
        plan.events.push_back({plan.duration * i / (kRestarts + 1), FaultKind::kKillEngine, 20ms});
    std::ranges::stable_sort(plan.events, {}, &FaultEvent::at);
}

inline std::vector<PlannedCommand> drawFrequentRescales(std::uint64_t seed, Nanos span)
{
    SplitMix64 random(seed);
    std::vector<PlannedCommand> drawn;
    for (Nanos at = 100ms; at < span; at += 100ms + 1ms * random.below(300))
        drawn.push_back({at, RescaleCommand{1 + static_cast<std::uint32_t>(random.below(3))}});
    return drawn;
}

}  // namespace foreshard::sim
