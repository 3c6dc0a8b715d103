#pragma once
// Replays capacity rules over recorded load, and finds the cheapest setting that meets the lateness
// target. Pure.
#include "engine/forecast/capacity/capacity_rule.h"
#include "engine/forecast/capacity/fluid_cluster.h"

#include <cmath>
#include <functional>
#include <span>

namespace foreshard {

// Rounded up, and at most a day.
std::size_t leadStepsOf(const CapacityTerms& terms, int stepMinutes);

struct ReplayPeriod {
    std::span<const double> loads;
    std::size_t from = 0;  // earlier steps only warm the rule up
    int stepMinutes = 1;
    CapacityTerms terms;

    std::size_t leadSteps() const { return leadStepsOf(terms, stepMinutes); }
    // Without gaps.
    Minute measuredMinutes() const;
    // The end of this period.
    ReplayPeriod last(Minute minutes) const;
    // Without the first hours, in which a rule knows little about the load.
    ReplayPeriod warmedUp() const;
};

// `decide(step, cluster)` gives the nodes wanted after each step.
template <class Decide>
FluidTotals replayDecisions(const ReplayPeriod& period, std::size_t warmUpSteps, Decide decide)
{
    const std::size_t start = period.from - std::min(period.from, warmUpSteps);
    // Enough nodes for the first lead, which no rule can influence.
    double initial = 0;
    for (std::size_t step = start; step < period.loads.size() && step <= start + period.leadSteps();
         ++step)
        initial = std::fmax(initial, period.loads[step]);
    FluidCluster cluster(
        wholeNodes(initial, 0, period.terms), static_cast<int>(period.leadSteps()),
        static_cast<double>(period.terms.lateAfterMs) / 60'000 / period.stepMinutes);
    for (std::size_t step = start; step < period.loads.size(); ++step) {
        if (step == period.from) cluster.resetTotals();
        if (std::isnan(period.loads[step])) continue;
        cluster.serve(period.loads[step]);
        cluster.resize(decide(step, cluster));
    }
    return cluster.totals();
}

// Replays the engine's controller, which gets `capacity(step)` from a rule.
template <class Capacity>
FluidTotals replayCapacity(const ReplayPeriod& period, Capacity capacity)
{
    const double catchUpRate = 1 / static_cast<double>(period.leadSteps());
    return replayDecisions(
        period, 2 * period.leadSteps() + 2, [&](std::size_t step, const FluidCluster& cluster) {
            return wholeNodes(capacity(step), period.loads[step] + cluster.queue() * catchUpRate,
                              period.terms);
        });
}

// The least headroom that is enough, between -0.8 and 1,100.
double bisectHeadroom(int rounds, const std::function<bool(double headroom)>& isEnough);

using HeadroomReplay = std::function<FluidTotals(double headroom)>;

struct HeadroomFit {
    double headroom = 0;
    double nodeSteps = 0;  // at the target; infinite if no headroom meets the target
};
HeadroomFit fitHeadroom(const HeadroomReplay& replay, double lateShare, int bisections = 10);

struct TunedRule {
    RuleSetting setting;
    double nodeSteps = 0;
};
// `signal` has one value for each of the period's loads. If even the most nodes allowed miss the
// target, the target applies to the avoidable lateness.
TunedRule tuneRule(const ReplayPeriod& period, std::span<const double> signal,
                   std::span<const RuleShape> shapes);
FluidTotals replayRule(const ReplayPeriod& period, std::span<const double> signal,
                       const RuleSetting& setting);

}  // namespace foreshard
