#include "engine/capacity/reactive_policy.h"

#include <array>
#include <cstdlib>

namespace foreshard {
namespace {

constexpr Minute kRetuneMinutes = 60;

// The list is short because a longer one fits single bursts and does worse on later load.
constexpr std::array kReactiveShapes{
    RuleShape{},
    RuleShape{.holdMinutes = 60},
    RuleShape{.smoothMinutes = 15, .capped = true},
    RuleShape{.holdMinutes = 240, .growth = HeadroomGrowth::kConstant, .capped = true},
    RuleShape{.holdMinutes = 60, .weight = 0.5, .floorMinutes = 480},
    RuleShape{.smoothMinutes = 60, .floorMinutes = 480, .growth = HeadroomGrowth::kConstant},
    RuleShape{.smoothMinutes = 15, .holdMinutes = 60, .growth = HeadroomGrowth::kSquareRoot},
    RuleShape{.growth = HeadroomGrowth::kConstant, .capped = true},
};

}  // namespace

TunedRule tuneReactiveRule(const ReplayPeriod& period)
{
    return tuneRule(period, period.loads, kReactiveShapes);
}

double ReactivePolicy::capacity(const LoadSeries& history, const CapacityTerms& terms)
{
    std::vector<double> loads(history.minutes.size());
    std::ranges::transform(history.minutes, loads.begin(), demandOf);
    const ReplayPeriod period{loads, 0, 1, terms};
    const Minute measured = period.measuredMinutes();
    if (measured < kMinutesPerDay) return latestCapacity(loads, 1, {});
    if (!tunedAt_ || terms != tunedFor_ || std::abs(history.end() - *tunedAt_) >= kRetuneMinutes
        || std::abs(measured - tunedOnMinutes_) >= kRetuneMinutes) {
        setting_ = tuneReactiveRule(period).setting;
        tunedFor_ = terms;
        tunedAt_ = history.end();
        tunedOnMinutes_ = measured;
    }
    return latestCapacity(loads, 1, setting_);
}

}  // namespace foreshard
