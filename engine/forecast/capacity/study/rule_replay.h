#pragma once
// Replays a policy over recorded demand, and finds the least headroom that meets the lateness
// target. Pure.
#include "engine/forecast/capacity/model_cluster.h"

#include <cmath>
#include <functional>
#include <span>

namespace foreshard {

struct ReplayPeriod {
    std::span<const double> loads;
    std::size_t from = 0;  // earlier steps only warm the policy up
    int stepMinutes = 1;
    CapacityTerms terms;
    double nodeSpeed = 1;

    std::size_t leadSteps() const { return leadStepsOf(terms, stepMinutes); }
    // Without gaps.
    Minute measuredMinutes() const;
    // The end of this period.
    ReplayPeriod last(Minute minutes) const;
    // Without the first hours, in which a policy knows little about the load.
    ReplayPeriod warmedUp() const;
    // With enough nodes for the first lead, which no policy can influence.
    ModelCluster clusterAt(std::size_t step) const;
};

// `resize(step, cluster)` follows each step.
template <class Resize>
FluidTotals replaySteps(const ReplayPeriod& period, std::size_t warmUpSteps, Resize resize)
{
    const std::size_t start = period.from - std::min(period.from, warmUpSteps);
    ModelCluster cluster = period.clusterAt(start);
    for (std::size_t step = start; step < period.loads.size(); ++step) {
        if (step == period.from) cluster.resetTotals();
        if (std::isnan(period.loads[step])) continue;
        cluster.serve(period.loads[step]);
        resize(step, cluster);
    }
    return cluster.queue().totals();
}

// `decide(step, queue)` gives the nodes wanted after each step.
template <class Decide>
FluidTotals replayDecisions(const ReplayPeriod& period, std::size_t warmUpSteps, Decide decide)
{
    return replaySteps(period, warmUpSteps, [&decide](std::size_t step, ModelCluster& cluster) {
        cluster.resize(decide(step, cluster.queue()));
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

}  // namespace foreshard
