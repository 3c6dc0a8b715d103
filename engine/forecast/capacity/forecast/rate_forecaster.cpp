#include "engine/forecast/capacity/forecast/rate_forecaster.h"

#include "engine/common/model/job/event_time.h"

#include <cmath>
#include <limits>

namespace foreshard {
namespace {

// NaN if most of the minutes are unknown.
double meanRateOf(const LoadSeries& history, Minute first, Minute minutes)
{
    double sum = 0;
    Minute known = 0;
    for (Minute minute = first; minute < first + minutes; ++minute) {
        const MinuteLoad& one = history.minutes[static_cast<std::size_t>(minute - history.first)];
        const bool hasRate = one.recordsPerSecond > 0 && std::isfinite(one.recordsPerSecond);
        if (hasRate) sum += one.recordsPerSecond;
        if (hasRate || one.load == 0) ++known;
    }
    return 2 * known > minutes ? sum / static_cast<double>(known)
                               : std::numeric_limits<double>::quiet_NaN();
}

// Sparse input needs long steps, or their rates are mostly noise.
int rateStepMinutes(const LoadSeries& history)
{
    constexpr double kRecordsPerStepMin = 50;
    double records = 0;
    double minutes = 0;
    for (Minute minute = history.first; minute < history.end(); ++minute) {
        const double rate = meanRateOf(history, minute, 1);
        if (std::isnan(rate)) continue;
        records += 60 * rate;
        ++minutes;
    }
    if (2 * minutes < kMinutesPerDay) return 1;
    if (minutes < 3 * kMinutesPerDay || 5 * records >= kRecordsPerStepMin * minutes) return 5;
    return 60;
}

Minute backtestMinutes(Minute stepMinutes)
{
    return stepMinutes == 1 ? 360 : (stepMinutes < 60 ? 1 : 21) * kMinutesPerDay;
}

// The day before the backtest lets a client compare it with "the same time yesterday".
Minute reportedMinutes(Minute stepMinutes)
{
    return backtestMinutes(stepMinutes) + (stepMinutes == 1 ? 0 : kMinutesPerDay);
}

float reportedRate(double rate) { return std::isnan(rate) ? -1 : static_cast<float>(rate); }

}  // namespace

const RateOutlook& RateForecaster::update(std::uint64_t historyId, const LoadSeries& history)
{
    const bool continues =
        forecaster_ && historyId == historyId_ && end() >= history.first && end() <= history.end();
    if (continues && end() + outlook_.stepMinutes > history.end()) return outlook_;
    historyId_ = historyId;
    const int step = rateStepMinutes(history);
    if (!continues || step != static_cast<int>(outlook_.stepMinutes)) restart(history, step);
    while (end() + step <= history.end())
        addStep(meanRateOf(history, end(), step));
    std::vector<BacktestStep>& past = outlook_.past;
    const Minute expired = std::max<Minute>(0, std::ssize(past) - reportedMinutes(step) / step);
    past.erase(past.begin(), past.begin() + expired);
    outlook_.first += expired * step;
    forecastFuture();
    return outlook_;
}

void RateForecaster::restart(const LoadSeries& history, int stepMinutes)
{
    const Minute horizon = stepMinutes == 1 ? 15 : 60;
    outlook_ = {floorTo(history.first + stepMinutes - 1, stepMinutes),
                static_cast<std::uint32_t>(stepMinutes),
                static_cast<std::uint32_t>(horizon / stepMinutes)};
    forecaster_ = std::make_unique<LeadForecaster>(stepMinutes, outlook_.horizonSteps, nullptr);
    awaited_.assign(outlook_.horizonSteps, -1);
    highest_ = 0;
    std::vector<LoadStep> earlier;
    while (end() + stepMinutes + horizon + backtestMinutes(stepMinutes) <= history.end()) {
        const double rate = meanRateOf(history, end(), stepMinutes);
        earlier.push_back({rate});
        outlook_.past.push_back({reportedRate(rate)});
        highest_ = std::fmax(highest_, rate);
    }
    forecaster_->skip(earlier);
}

void RateForecaster::addStep(double rate)
{
    outlook_.past.push_back({reportedRate(rate), awaited_.front()});
    awaited_.pop_front();
    highest_ = std::fmax(highest_, rate);
    forecaster_->extend(std::array{LoadStep{rate}});
    // The forecast curve has the same limit.
    awaited_.push_back(
        static_cast<float>(std::min(forecaster_->median().value_or(-1), 2 * highest_)));
}

void RateForecaster::forecastFuture()
{
    outlook_.future.clear();
    if (highest_ <= 0) return;
    const double unitsPerRate = kOneNode / highest_;
    const auto rate = [unitsPerRate](Ppm units) {
        return static_cast<float>(units / unitsPerRate);
    };
    for (const ForecastPoint& one : forecaster_->curve(kLinearModel, end(), unitsPerRate))
        outlook_.future.push_back({one.minute, rate(one.p10), rate(one.p50), rate(one.p90)});
}

}  // namespace foreshard
