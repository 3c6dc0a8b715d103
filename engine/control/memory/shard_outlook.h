#pragma once
// ShardOutlook forecasts each shard's load: the job's forecast or declared load, times the share
// that the shard's slots usually have at that time. Pure.
#include "engine/common/model/scaling/autoscale.h"
#include "engine/control/memory/load_history.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/load_tracker.h"

#include <map>
#include <optional>
#include <vector>

namespace foreshard {

// Loads are in millionths of a node.
struct ShardPeak {
    Minute minute = 0;
    double total = 0;
    CapacityCause cause = CapacityCause::kForecast;
    std::int64_t declaredMs = 0;  // of an expectation
    SlotProfile profile = {};     // empty: the shares are those of the current load
    std::map<ShardId, double> shards = {};
};

class ShardOutlook {
public:
    ShardOutlook(const ControlView& view, const LoadTracker& loads, const LoadHistory& history)
        : view_(view), loads_(loads), history_(history)
    {
    }

    void update(std::vector<ForecastPoint> curve, const std::vector<LoadExpectation>& expectations);
    bool empty() const { return curve_.empty() && expectations_.empty(); }
    // The first minute with the highest total in [first, end). Nothing if no load is forecast.
    std::optional<ShardPeak> peak(Minute first, Minute end, Ppm ForecastPoint::*quantile) const;
    // For times within the next day; for fewer times if there are many shards.
    std::vector<ShardShares> usualShares(Minute now) const;

private:
    double forecastAt(Minute minute, Ppm ForecastPoint::*quantile) const;
    void distribute(ShardPeak& peak) const;

    const ControlView& view_;
    const LoadTracker& loads_;
    const LoadHistory& history_;
    std::vector<ForecastPoint> curve_;
    std::vector<LoadExpectation> expectations_;
};

}  // namespace foreshard
