#include "engine/forecast/capacity/reactive_policy.h"

#include <array>
#include <cstdlib>

namespace foreshard {
namespace {

constexpr Minute kRetuneMinutes = 60;

// The list is short because a longer one fits single bursts and does worse on later load.
constexpr std::array kReactiveShapes{
    // smooth, hold, weight, floor, growth, capped
    RuleShape{0, 0, 1, 0, HeadroomGrowth::kProportional, false},
    RuleShape{0, 0, 1, 0, HeadroomGrowth::kProportional, true},
    RuleShape{0, 0, 1, 0, HeadroomGrowth::kConstant, true},
    RuleShape{0, 0, 0.5, 120, HeadroomGrowth::kProportional, false},
    RuleShape{0, 60, 1, 0, HeadroomGrowth::kProportional, false},
    RuleShape{0, 15, 0.5, 60, HeadroomGrowth::kSquareRoot, true},
    RuleShape{0, 240, 0.5, 180, HeadroomGrowth::kSquareRoot, true},
    RuleShape{0, 240, 1, 480, HeadroomGrowth::kProportional, true},
    RuleShape{15, 0, 1, 0, HeadroomGrowth::kProportional, true},
    RuleShape{15, 0, 0.5, 120, HeadroomGrowth::kSquareRoot, false},
    RuleShape{0, 60, 1, 0, HeadroomGrowth::kSquareRoot, true},
    RuleShape{0, 0, 0, 0, HeadroomGrowth::kConstant, false},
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
        setting_ = tuneReactiveRule(period.warmedUp()).setting;
        tunedFor_ = terms;
        tunedAt_ = history.end();
        tunedOnMinutes_ = measured;
    }
    return latestCapacity(loads, 1, setting_);
}

}  // namespace foreshard
