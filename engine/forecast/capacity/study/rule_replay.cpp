#include "engine/forecast/capacity/study/rule_replay.h"

#include <limits>

namespace foreshard {

Minute ReplayPeriod::measuredMinutes() const
{
    return stepMinutes * std::ranges::count_if(loads.subspan(from), [](double load) {
               return !std::isnan(load);
           });
}

ReplayPeriod ReplayPeriod::last(Minute minutes) const
{
    ReplayPeriod end = *this;
    end.from = loads.size() - std::min(loads.size() - from, stepsIn(minutes, stepMinutes));
    return end;
}

ReplayPeriod ReplayPeriod::warmedUp() const
{
    ReplayPeriod rest = *this;
    rest.from += std::min((loads.size() - from) / 8, stepsIn(kMinutesPerDay / 2, stepMinutes));
    return rest;
}

ModelCluster ReplayPeriod::clusterAt(std::size_t step) const
{
    double highest = 0;
    for (const double load : loads.subspan(step, std::min(leadSteps() + 1, loads.size() - step)))
        highest = std::fmax(highest, load);
    return {terms, stepMinutes, wholeNodes(highest / nodeSpeed, terms), nodeSpeed};
}

double bisectHeadroom(int rounds, const std::function<bool(double headroom)>& isEnough)
{
    // The scale is linear near zero and logarithmic above.
    const auto headroomAt = [](double position) { return 0.1 * std::sinh(position); };
    double low = -2.8;
    double high = 10;
    for (int round = 0; round < rounds; ++round) {
        const double middle = (low + high) / 2;
        (isEnough(headroomAt(middle)) ? high : low) = middle;
    }
    return headroomAt(high);
}

HeadroomFit fitHeadroom(const HeadroomReplay& replay, double lateShare, int bisections)
{
    FluidTotals missed;
    FluidTotals met{.nodeSteps = std::numeric_limits<double>::infinity()};
    HeadroomFit fit;
    fit.headroom = bisectHeadroom(bisections, [&](double headroom) {
        const FluidTotals totals = replay(headroom);
        const bool isMet = totals.lateShare() <= lateShare;
        (isMet ? met : missed) = totals;
        return isMet;
    });
    fit.nodeSteps = met.nodeSteps;
    // Whole nodes make lateness jump. Interpolating compares all rules at the same lateness.
    if (missed.nodeSteps < met.nodeSteps && met.nodeSteps < 1.2 * missed.nodeSteps)
        fit.nodeSteps =
            std::lerp(missed.nodeSteps, met.nodeSteps,
                      (missed.lateShare() - lateShare) / (missed.lateShare() - met.lateShare()));
    return fit;
}

}  // namespace foreshard
