#include "engine/forecast/capacity/tuned_rule.h"

#include <cmath>

namespace foreshard {
namespace {

constexpr std::size_t kHeadroomTrials = 24;

// From -0.45 to 87. The scale is linear near zero and logarithmic above.
double headroomOfTrial(double index) { return 0.1 * std::sinh(0.42 * index - 2.2); }

}  // namespace

TunedRule::TunedRule(const RuleShape& shape, const CapacityTerms& terms, int stepMinutes, int nodes)
    : shape_(shape),
      terms_(terms),
      smoothSteps_(static_cast<double>(stepsIn(shape.smoothMinutes, stepMinutes))),
      startUpSteps_(2 * static_cast<double>(leadStepsOf(terms, stepMinutes))),
      held_(stepsIn(shape.holdMinutes, stepMinutes))
{
    trials_.reserve(kHeadroomTrials);
    for (std::size_t i = 0; i < kHeadroomTrials; ++i)
        trials_.push_back(
            {headroomOfTrial(static_cast<double>(i)), ModelCluster(terms, stepMinutes, nodes)});
}

void TunedRule::add(double demand, double signal, double meanDemand)
{
    smoothed_ += (signal - smoothed_) / std::min(++steps_, smoothSteps_);
    base_ = held_.add(smoothed_);
    meanDemand_ = meanDemand;
    for (Trial& trial : trials_) {
        const double late = trial.cluster.serve(demand);
        if (steps_ > startUpSteps_) trial.lateInHour += late;
        trial.cluster.follow(capacityOf(base_, trial.headroom));
    }
}

void TunedRule::closeHour(const LatenessBudget& budget, double fade)
{
    for (Trial& trial : trials_) {
        trial.late = fade * trial.late + std::min(trial.lateInHour, budget.hourMax(terms_));
        trial.cost = fade * trial.cost + trial.cluster.queue().totals().nodeSteps;
        trial.lateInHour = 0;
        trial.cluster.resetTotals();
    }
}

void TunedRule::tune(const LatenessBudget& budget)
{
    const double allowed = budget.aimed(terms_);
    std::size_t met = 1;
    while (met + 1 < trials_.size() && trials_[met].late > allowed)
        ++met;
    const Trial& less = trials_[met - 1];
    const Trial& more = trials_[met];
    const double part =
        std::clamp((less.late - allowed) / std::max(less.late - more.late, 1e-9), 0.0, 1.0);
    headroom_ = headroomOfTrial(static_cast<double>(met - 1) + part);
    cost_ = std::lerp(less.cost, more.cost, part);
}

double TunedRule::capacityFor(double signal) const
{
    return capacityOf(shape_.smoothMinutes >= kMinutesPerDay ? base_ : signal, headroom_);
}

}  // namespace foreshard
