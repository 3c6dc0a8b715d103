#pragma once
// The job's records per second beside the forecasts that were made for them, and the errors of
// those forecasts and of naive ones. Every forecast uses earlier data only. Pure.
#include "ui/widgets/forecast_scene.h"

namespace foreshard::ui {

struct RateBacktest {
    // A negative rate is unknown.
    struct Step {
        std::int64_t atMs = 0;
        double arrived = -1;
        double forecast = -1;
        double lastValue = -1;  // when the forecast was made
        double yesterday = -1;
    };

    std::int64_t horizonMs = 0;
    std::vector<Step> steps = {};
};

// Sums of absolute errors, as shares of the records that arrived. All cover the same steps.
struct BacktestScore {
    std::int64_t spanMs = 0;
    double forecast = 0;
    double lastValue = 0;
    std::optional<double> yesterday = {};
};

// On the capacity clock. Has only arrivals until the predictor answers.
RateBacktest historyBacktest(const CapacitySnapshot& capacity);
// Empty until records have arrived in a few steps with a forecast.
std::optional<BacktestScore> scoreOf(const RateBacktest& backtest);

ForecastScene historyRateScene(const ClusterSnapshot& now, std::int64_t aheadMs);

}  // namespace foreshard::ui
