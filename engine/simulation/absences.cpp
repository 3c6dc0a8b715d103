#include "engine/simulation/absences.h"

#include "engine/common/base/split_mix.h"

#include <algorithm>

namespace foreshard::sim {

std::vector<Absence> drawAbsences(std::uint64_t seed, Nanos duration, std::uint32_t nodes)
{
    SplitMix64 random(seed ^ 0x616273656E74ULL);
    const auto below = [&random](Nanos most) {
        const auto nanos = static_cast<std::uint64_t>(most.count());
        return Nanos{static_cast<std::int64_t>(random.below(nanos))};
    };
    const std::uint64_t remains = random.below(nodes);
    std::vector<Absence> absences;
    Nanos at{0};
    for (std::uint64_t left = 1 + random.below(2 * nodes); left > 0; --left) {
        const NodeId node{static_cast<std::uint32_t>(random.below(nodes))};
        // With the one before or the start; while the shards of that one restore; at any time.
        const std::uint64_t when = random.below(4);
        if (when == 1) at += 1s + below(1s);
        if (when >= 2) at = below(duration);
        absences.push_back({node, at, below(8s)});
        if (random.chance(350) && node.value != remains) absences.back().span.reset();
    }
    return absences;
}

bool isAbsent(const std::vector<Absence>& absences, NodeId node, Nanos at)
{
    return std::any_of(absences.begin(), absences.end(), [&](const Absence& one) {
        return one.node == node && at >= one.at && (!one.span || at < one.at + *one.span);
    });
}

}  // namespace foreshard::sim
