#pragma once
// Generated loads for the capacity tests, in nodes.
#include "engine/common/base/split_mix.h"
#include "engine/common/model/capacity.h"

#include <vector>

namespace foreshard {

// About 10, and `burst` from minute 30 to minute 40 of every hour.
inline std::vector<double> hourlyLoad(Minute days, int stepMinutes, double burst = 25)
{
    SplitMix64 random(7);
    std::vector<double> loads;
    for (Minute minute = 0; minute < days * kMinutesPerDay; minute += stepMinutes)
        loads.push_back((minute % 60 / 10 == 3 ? burst : 10) * (0.95 + 0.1 * random.unit()));
    return loads;
}

inline LoadSeries seriesOf(const std::vector<double>& loads)
{
    LoadSeries series{20'000 * kMinutesPerDay, {}};
    for (const double load : loads)
        series.minutes.push_back({clampPpm(load * kOneNode)});
    return series;
}

inline constexpr CapacityTerms kSampleTerms{.minNodes = 1, .maxNodes = 1000, .leadMs = 300'000};

}  // namespace foreshard
