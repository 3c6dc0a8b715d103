#include "engine/forecast/capacity/rule_replay.h"

#include <limits>

namespace foreshard {

std::size_t leadStepsOf(const CapacityTerms& terms, int stepMinutes)
{
    const std::int64_t stepMs = std::int64_t{60'000} * stepMinutes;
    const auto leadMs = std::clamp<std::int64_t>(terms.leadMs, 1, 60'000 * kMinutesPerDay);
    return static_cast<std::size_t>((leadMs + stepMs - 1) / stepMs);
}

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

TunedRule tuneRule(const ReplayPeriod& period, std::span<const double> signal,
                   std::span<const RuleShape> shapes)
{
    const double meanLoad = meanLoadOf(period.loads.subspan(period.from));
    const double unavoidable =
        replayCapacity(period, [&](std::size_t) { return period.terms.maxNodes; }).lateShare();
    const double target =
        period.terms.lateShare + (unavoidable >= period.terms.lateShare ? unavoidable : 0);
    TunedRule best{.setting = {}, .nodeSteps = std::numeric_limits<double>::infinity()};
    for (const RuleShape& shape : shapes) {
        const CapacityCurve curve(signal, period.stepMinutes, shape, meanLoad);
        const auto replay = [&](double headroom) {
            return replayCapacity(period,
                                  [&](std::size_t step) { return curve.at(step, headroom); });
        };
        const HeadroomFit fit = fitHeadroom(replay, target);
        if (fit.nodeSteps < best.nodeSteps) best = {{shape, fit.headroom, meanLoad}, fit.nodeSteps};
    }
    return best;
}

FluidTotals replayRule(const ReplayPeriod& period, std::span<const double> signal,
                       const RuleSetting& setting)
{
    const CapacityCurve curve(signal, period.stepMinutes, setting.shape, setting.meanLoad);
    return replayCapacity(period,
                          [&](std::size_t step) { return curve.at(step, setting.headroom); });
}

}  // namespace foreshard
