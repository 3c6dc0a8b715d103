#pragma once
// OutlookCore projects a job's status with the forecast of its input. Pure.
#include "engine/server/diagnosis/resource_outlooks.h"

namespace foreshard {

class OutlookCore {
public:
    // Its minutes are those of the wall clock, or it is ignored.
    void setHistory(const LoadSeries& history);
    std::vector<Outlook> observe(const ClusterSnapshot& status, const FlowTrend& trend,
                                 bool isBehind);

private:
    InputForecast inputAt(WallMillis nowMs) const;
    Outlook lowInput(const InputForecast& input) const;
    Outlook overload(const ClusterSnapshot& status, const InputForecast& input);

    std::optional<SeasonalForecast> rates_;
    std::optional<SeasonalForecast> loads_;
    Minute end_ = 0;  // of both
    WarningScores scores_;
    Minute scoredSize_ = 0;
    Minute scoredEnd_ = 0;
    double capacity_ = 0;  // in nodes; smoothed
    DiskOutlook disks_;
    ExpiryOutlook expiry_;
};

// REQUIRES: outlook.warns.
Finding findingOf(const Outlook& outlook);

}  // namespace foreshard
