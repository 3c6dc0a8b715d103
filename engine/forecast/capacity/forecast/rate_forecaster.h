#pragma once
// RateForecaster forecasts the job's records per second with the linear model, and backtests that
// forecast on the load history. Load cannot stand in for the rate, because the cost of a record
// changes with the batch size. Pure.
#include "engine/forecast/capacity/forecast/lead_forecaster.h"

#include <deque>
#include <memory>

namespace foreshard {

class RateForecaster {
public:
    // `historyId` changes when past minutes change.
    const RateOutlook& update(std::uint64_t historyId, const LoadSeries& history);

private:
    Minute end() const { return outlook_.first + std::ssize(outlook_.past) * outlook_.stepMinutes; }
    void restart(const LoadSeries& history, int stepMinutes);
    void addStep(double rate);
    void forecastFuture();

    std::uint64_t historyId_ = 0;
    std::unique_ptr<LeadForecaster> forecaster_;
    std::deque<float> awaited_;  // the forecasts for the next steps
    double highest_ = 0;
    RateOutlook outlook_;
};

}  // namespace foreshard
