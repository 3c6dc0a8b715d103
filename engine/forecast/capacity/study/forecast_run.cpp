#include "engine/forecast/capacity/study/forecast_run.h"

#include "engine/forecast/capacity/capacity_rule.h"

#include <cmath>

namespace foreshard {
namespace {

void disturbLoads(ForecastRun& run, StudyFault fault, std::size_t start)
{
    const auto at = [&run](std::size_t step) {
        return run.loads.begin() + static_cast<std::ptrdiff_t>(step);
    };
    if (fault == StudyFault::kDaylightSaving)
        run.loads.erase(at(start), at(start + stepsIn(60, run.stepMinutes)));
    if (fault == StudyFault::kLostHistory) {
        run.loads.erase(at(0), at(start));
        run.scoredFrom -= start;
    }
    if (fault == StudyFault::kSlowNodes) run.nodeSpeed = 0.85;
    if (fault != StudyFault::kHoliday) return;
    const std::vector<double> usual = run.loads;
    const std::size_t days = stepsIn(3 * kMinutesPerDay, run.stepMinutes);
    const auto fade = static_cast<double>(stepsIn(180, run.stepMinutes));
    for (std::size_t i = 0; i < days && start + i < usual.size(); ++i) {
        const double holiday = usual[start + i - stepsIn(210, run.stepMinutes)] / 2;
        const double share = std::min(static_cast<double>(std::min(i, days - i)) / fade, 1.0);
        run.loads[start + i] += share * (holiday - usual[start + i]);
    }
}

void disturbForecasts(ForecastRun& run, StudyFault fault, std::size_t start)
{
    const double mean = meanLoadOf(std::span(run.loads).first(start));
    for (std::vector<double>& peaks : run.peaks) {
        for (std::size_t step = peaks.size() - 1; step >= start; --step) {
            if (std::isnan(peaks[step])) continue;
            if (fault == StudyFault::kStale)
                peaks[step] = peaks[step - stepsIn(390, run.stepMinutes)];
            if (fault == StudyFault::kConstant) peaks[step] = mean;
            if (fault == StudyFault::kTenfold) peaks[step] *= 10;
        }
    }
}

}  // namespace

void runForecaster(ForecastRun& run, std::size_t leadSteps, StudyFault fault, LoadNetwork* network,
                   const WorkWatch& watch)
{
    const std::size_t day = stepsIn(kMinutesPerDay, run.stepMinutes);
    if (fault != StudyFault::kNone) disturbLoads(run, fault, run.scoredFrom - day);
    std::vector<LoadStep> steps(run.loads.size());
    std::ranges::transform(run.loads, steps.begin(), [](double load) { return LoadStep{load}; });
    LeadForecaster forecaster(run.stepMinutes, leadSteps, network);
    // The first part arrives at once, like a seeded history.
    for (std::size_t done = 0; done < steps.size();) {
        const std::size_t count = done == 0 ? run.scoredFrom : std::min(day, steps.size() - done);
        forecaster.extend(std::span(steps).subspan(done, count));
        for (const std::size_t model : {kLinearModel, kNetworkModel}) {
            const std::span<const double> made = forecaster.record().peaks[model].last(count);
            run.peaks[model].insert(run.peaks[model].end(), made.begin(), made.end());
        }
        done += count;
        if (watch) watch(done, steps.size());
    }
    run.networkProblem = forecaster.networkProblem();
    if (fault == StudyFault::kStale || fault == StudyFault::kConstant
        || fault == StudyFault::kTenfold)
        disturbForecasts(run, fault, run.scoredFrom - day);
}

}  // namespace foreshard
