#include "engine/cluster/membership/slowdown.h"

#include <algorithm>
#include <array>

namespace foreshard {
namespace {

// One or two pauses are faults, not load, and must not delay the next failover.
constexpr std::size_t kIgnoredDelays = 2;
// Limits the effect of a few long outages.
constexpr int kSlowdownGrowthMax = 4;

}  // namespace

void SlowdownMeter::add(Instant now, Nanos delay)
{
    while (!late_.empty() && now - late_.front().time > kWindow)
        late_.pop_front();
    if (delay <= kUsualDelay) return;
    late_.push_back({now, std::min(delay, at(now).stretch(kUsualDelay * kSlowdownGrowthMax))});
}

Slowdown SlowdownMeter::at(Instant now) const
{
    std::array<Nanos, kIgnoredDelays + 1> longest{};
    for (const Sample& sample : late_) {
        Nanos& shortest = *std::ranges::min_element(longest);
        if (now - sample.time <= kWindow) shortest = std::max(shortest, sample.delay);
    }
    const double factor = toSeconds(std::ranges::min(longest)) / toSeconds(kUsualDelay);
    return {std::clamp(factor, 1.0, Slowdown::kMax)};
}

}  // namespace foreshard
