#include "engine/forecast/warnings/warning_scores.h"

#include <algorithm>
#include <cmath>
#include <functional>

namespace foreshard {
namespace {

constexpr Minute kTrialEvery = 37;  // minutes; visits every time of day
constexpr Minute kNoticedWithin = 30;
constexpr Minute kFourHours = 240;
constexpr Minute kWarningsApart = 60;
constexpr double kCatchUpSpeed = 2;
constexpr Minute kQuarter = SeasonalForecast::kQuarterHour;

// The expectation ignores the newest minutes, so a halving that recent does not change it.
bool noticesHalving(const SeasonalForecast& forecast, Minute from)
{
    for (Minute now = from + 1; now <= from + kNoticedWithin; ++now) {
        const Minute halved = std::min(now - from, kQuarter);
        const double lost = forecast.mean(now - halved, now) / 2 * static_cast<double>(halved);
        const double arrived = forecast.mean(now - kQuarter, now) - lost / kQuarter;
        if (arrived < forecast.lowShare(now).value_or(0) * forecast.expected(now)) return true;
    }
    return false;
}

double warningsPerWeek(const SeasonalForecast& forecast, Minute first)
{
    double warnings = 0;
    Minute lastLow = first - kWarningsApart - 1;
    for (Minute now = first; now <= forecast.size(); ++now) {
        if (!forecast.isLow(now)) continue;
        if (now - lastLow > kWarningsApart) ++warnings;
        lastLow = now;
    }
    return warnings * 7 * kMinutesPerDay / static_cast<double>(forecast.size() - first);
}

// Adds the error of the time at which `perMinute` of the input sums up to `total`.
template <class PerMinute>
void addTimeError(const SeasonalForecast& forecast, Minute now, double total,
                  const PerMinute& perMinute, std::vector<double>& errors)
{
    if (!(total > 0)) return;
    const SeasonalForecast::Curve curve = forecast.curveFrom(now);
    const auto real = minutesUntil(total, forecast.size() - now, [&](Minute ahead) {
        return perMinute(std::fmax(0.0, forecast.mean(now + ahead, now + ahead + 1)));
    });
    constexpr Minute kHorizon = 2 * kMinutesPerDay;
    const auto announced =
        minutesUntil(total, kHorizon, [&](Minute ahead) { return perMinute(curve.at(ahead)); });
    if (real) errors.push_back(std::abs(announced.value_or(kHorizon) - *real) / *real);
}

}  // namespace

WarningScores scoreWarnings(const SeasonalForecast& forecast)
{
    const Minute first = SeasonalForecast::kHistoryMin;
    std::vector<double> noticed;
    std::vector<double> catchUps;
    std::vector<double> disks;
    std::vector<double> factors;
    for (Minute now = first; now + kFourHours <= forecast.size(); now += kTrialEvery) {
        const double coming = forecast.mean(now, now + kFourHours) * kFourHours;
        if (std::isnan(coming) || !forecast.lowShare(now)) continue;
        if (!forecast.isLow(now)) noticed.push_back(noticesHalving(forecast, now) ? 1 : 0);
        const double speed = kCatchUpSpeed * forecast.mean(now - first, now);
        addTimeError(
            forecast, now, forecast.mean(now - kFourHours, now) * kFourHours,
            [speed](double rate) { return speed - rate; }, catchUps);
        addTimeError(forecast, now, coming, std::identity(), disks);
        const SeasonalForecast::Curve curve = forecast.curveFrom(now);
        double expected = 0;
        for (Minute ahead = 0; ahead < kFourHours; ++ahead)
            expected += curve.at(ahead);
        if (expected > 0) factors.push_back(coming / expected);
    }
    constexpr std::size_t kTrialsMin = 20;
    if (std::min({noticed.size(), catchUps.size(), disks.size(), factors.size()}) < kTrialsMin)
        return {};
    return {
        forecast.size() - first,
        static_cast<double>(std::ranges::count(noticed, 1.0)) / static_cast<double>(noticed.size()),
        warningsPerWeek(forecast, first),
        quantileOf(catchUps, 0.9),
        quantileOf(disks, 0.9),
        quantileOf(factors, 0.1),
        quantileOf(factors, 0.9)};
}

}  // namespace foreshard
