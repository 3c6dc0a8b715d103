#include "engine/forecast/capacity/forecast/outcome_gate.h"

#include "engine/forecast/capacity/reactive_policy.h"

#include <cmath>

namespace foreshard {
namespace {

constexpr double kSavingRequired = 0.1;
constexpr int kEvidenceDays = 4;
constexpr double kLossTolerated = 0.1;   // of the cost of a usual day
constexpr double kBurstShareMax = 0.25;  // of the late work that the target allows

constexpr std::array kForecastShapes{
    RuleShape{},
    RuleShape{.growth = HeadroomGrowth::kSquareRoot},
    RuleShape{.growth = HeadroomGrowth::kConstant},
    RuleShape{.growth = HeadroomGrowth::kConstant, .capped = true},
};

// The steps that have a forecast, less the first two days if the rest is long enough.
ReplayPeriod forecastPeriod(const ForecastRecord& record, const CapacityTerms& terms)
{
    const std::span<const double> peaks = record.peaks[kLinearModel];
    const auto first = std::ranges::find_if(peaks, [](double peak) { return !std::isnan(peak); });
    ReplayPeriod period{record.loads, static_cast<std::size_t>(first - peaks.begin()),
                        record.stepMinutes, terms};
    const std::size_t day = stepsIn(kMinutesPerDay, record.stepMinutes);
    period.from += std::min(2 * day, (peaks.size() - period.from) / 3);
    return period;
}

double nodeStepsAt(ReplayPeriod period, double targetFactor, std::span<const double> signal,
                   const RuleSetting& setting)
{
    period.terms.lateShare *= targetFactor;
    return tuneRule(period, signal, {&setting.shape, 1}).nodeSteps;
}

// If a single missed burst uses up much of the lateness target, a saving may be chance.
bool isDecidedByOneBurst(const ReplayPeriod& period)
{
    const std::span<const double> loads = period.loads.subspan(period.from);
    const double mean = meanLoadOf(loads);
    const double work = mean * static_cast<double>(period.measuredMinutes()) / period.stepMinutes;
    const std::size_t lead = period.leadSteps();
    double burst = 0;
    for (std::size_t step = lead; step < loads.size(); ++step) {
        const double excess = loads[step] - 3 * std::max(loads[step - lead], mean);
        burst = excess > 0 ? burst + excess : 0;
        if (burst > kBurstShareMax * period.terms.lateShare * work) return true;
    }
    return false;
}

// A saving that rests on luck disappears at a stricter or a looser target.
bool isSavingRobust(const ReplayPeriod& period, std::span<const double> peaks,
                    const GateVerdict& verdict)
{
    return std::ranges::all_of(std::array{0.5, 2.0}, [&](double factor) {
        return nodeStepsAt(period, factor, peaks, verdict.forecast)
               <= 0.97 * nodeStepsAt(period, factor, period.loads, verdict.reactive);
    });
}

// A day is too short to tune both rules to equal lateness. Instead, late work is priced at what
// the reactive rule pays to avoid it.
bool hasLostRecently(const ReplayPeriod& period, std::span<const double> peaks,
                     const GateVerdict& verdict)
{
    const FluidTotals usual = replayRule(period, period.loads, verdict.reactive);
    const double price = (usual.nodeSteps - nodeStepsAt(period, 2, period.loads, verdict.reactive))
                         / (period.terms.lateShare * usual.work);
    const auto cost = [price](const FluidTotals& totals) {
        return totals.nodeSteps + std::max(price, 1.0) * totals.lateWork;
    };
    const double usualDay =
        cost(usual) * kMinutesPerDay / static_cast<double>(verdict.replayedMinutes);
    return std::ranges::any_of(std::array{1, 7}, [&](int days) {
        const ReplayPeriod recent = period.last(days * kMinutesPerDay);
        return cost(replayRule(recent, peaks, verdict.forecast))
                   - cost(replayRule(recent, recent.loads, verdict.reactive))
               > kLossTolerated * usualDay;
    });
}

GateVerdict judgePeriod(const ForecastRecord& record, const ReplayPeriod& period)
{
    GateVerdict verdict;
    verdict.replayedMinutes = period.measuredMinutes();
    if (verdict.replayedMinutes < kMinutesPerDay) return verdict;

    const TunedRule reactive = tuneReactiveRule(period);
    TunedRule forecast = tuneForecastRule(period, record.peaks[kLinearModel]);
    if (!std::isnan(record.peaks[kNetworkModel].back())) {
        const TunedRule network = tuneForecastRule(period, record.peaks[kNetworkModel]);
        if (network.nodeSteps < forecast.nodeSteps) {
            forecast = network;
            verdict.model = kNetworkModel;
        }
    }
    verdict.reactive = reactive.setting;
    verdict.forecast = forecast.setting;
    if (std::isfinite(forecast.nodeSteps + reactive.nodeSteps))
        verdict.savedShare = 1 - forecast.nodeSteps / reactive.nodeSteps;

    // A shorter replay must save as many node-hours as one of kEvidenceDays.
    const double days = static_cast<double>(verdict.replayedMinutes) / kMinutesPerDay;
    const double required = kSavingRequired * std::max(kEvidenceDays / days, 1.0);
    const std::span<const double> peaks = record.peaks[verdict.model];
    if (verdict.savedShare < required || isDecidedByOneBurst(period)
        || !isSavingRobust(period, peaks, verdict))
        verdict.gate = CapacityGate::kNoSaving;
    else
        verdict.gate = hasLostRecently(period, peaks, verdict) ? CapacityGate::kRecentLoss
                                                               : CapacityGate::kOpen;
    return verdict;
}

ForecastRecord lastMinutes(const ForecastRecord& record, Minute minutes)
{
    const std::size_t end = record.loads.size();
    return record.slice(end - std::min(end, stepsIn(minutes, record.stepMinutes)), end);
}

}  // namespace

GateVerdict judgeOutcomes(const ForecastRecord& whole, const CapacityTerms& terms)
{
    const ForecastRecord record = lastMinutes(whole, kLoadHistoryMinutes);
    const ReplayPeriod period = forecastPeriod(record, terms);
    const GateVerdict overall = judgePeriod(record, period);
    if (overall.gate != CapacityGate::kNoSaving) return overall;
    if (isDecidedByOneBurst(period)) return overall;
    // A pattern that is new in the history earns nothing on its first days.
    for (const Minute days : {14, 7, kEvidenceDays}) {
        if (days * kMinutesPerDay >= overall.replayedMinutes) continue;
        const GateVerdict recent = judgePeriod(record, period.last(days * kMinutesPerDay));
        if (recent.gate == CapacityGate::kOpen) return recent;
    }
    return overall;
}

GateVerdict checkLateness(GateVerdict verdict, const ForecastRecord& whole,
                          const CapacityTerms& terms)
{
    if (verdict.gate != CapacityGate::kOpen) return verdict;
    const ForecastRecord record = lastMinutes(whole, kLoadHistoryMinutes);
    const ReplayPeriod recent = forecastPeriod(record, terms).last(kGateReviewMinutes);
    const double extra = replayRule(recent, record.peaks[verdict.model], verdict.forecast).lateWork
                         - replayRule(recent, record.loads, verdict.reactive).lateWork;
    const double dailyWork = verdict.reactive.meanLoad * kMinutesPerDay / record.stepMinutes;
    if (extra > terms.lateShare * dailyWork) verdict.gate = CapacityGate::kRecentLoss;
    return verdict;
}

TunedRule tuneForecastRule(const ReplayPeriod& period, std::span<const double> peaks)
{
    return tuneRule(period, peaks, kForecastShapes);
}

}  // namespace foreshard
