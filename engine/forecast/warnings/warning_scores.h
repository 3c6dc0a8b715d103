#pragma once
// Scores the warnings on a recorded series, without hindsight. docs/appendix/prediction.md has the
// method. Pure.
#include "engine/forecast/warnings/seasonal_forecast.h"

namespace foreshard {

struct WarningScores {
    Minute scoredMinutes = 0;  // 0: the series is too short, and the rest is unknown
    double halvedNoticed = 0;  // the share of halvings that raise a warning within 30 minutes
    double warningsPerWeek = 0;
    // The 90th percentiles of the relative error of the announced time.
    double catchUpError = 0;  // after four hours of downtime, at twice the mean rate
    double diskError = 0;     // of a disk that is full in four hours
    // The 10th and 90th percentiles of the next four hours' input against its forecast.
    double lowFactor = 1;
    double highFactor = 1;
};

WarningScores scoreWarnings(const SeasonalForecast& forecast);

// The minutes until the sum of `perMinute(0)`, `perMinute(1)` and so on reaches `total`.
template <class PerMinute>
std::optional<double> minutesUntil(double total, Minute horizon, const PerMinute& perMinute)
{
    for (Minute minute = 0; minute < horizon; ++minute) {
        const double step = perMinute(minute);
        if (step > 0 && step >= total) return static_cast<double>(minute) + total / step;
        total -= step;
    }
    return std::nullopt;
}

}  // namespace foreshard
