#include "engine/control/memory/shard_outlook.h"

#include "engine/control/memory/capacity_clock.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace foreshard {

void ShardOutlook::update(std::vector<ForecastPoint> curve,
                          const std::vector<LoadExpectation>& expectations)
{
    curve_ = std::move(curve);
    expectations_ = expectations;
}

double ShardOutlook::forecastAt(Minute minute, Ppm ForecastPoint::*quantile) const
{
    const auto next = std::ranges::lower_bound(curve_, minute, {}, &ForecastPoint::minute);
    if (next == curve_.end()) return 0;
    const double after = (*next).*quantile;
    if (next == curve_.begin()) return after;
    const ForecastPoint& before = *std::prev(next);
    const auto start = static_cast<double>(before.minute);
    const double part =
        (static_cast<double>(minute) - start) / (static_cast<double>(next->minute) - start);
    return std::lerp(static_cast<double>(before.*quantile), after, part);
}

std::optional<ShardPeak> ShardOutlook::peak(Minute first, Minute end,
                                            Ppm ForecastPoint::*quantile) const
{
    ShardPeak peak;
    for (Minute minute = first; minute < end; ++minute)
        if (const double load = forecastAt(minute, quantile); load > peak.total)
            peak = {minute, load};
    for (const LoadExpectation& event : expectations_) {
        const Minute minute = std::max(first, minuteOfTime(event.fromMs));
        const double load = event.factor * event.baseLoad;
        if (minute < end && startOfMinute(minute) < event.untilMs && load > peak.total)
            peak = {minute, load, CapacityCause::kExpectation, event.declaredMs};
    }
    if (peak.total <= 0) return std::nullopt;
    distribute(peak);
    return peak;
}

std::vector<ShardShares> ShardOutlook::usualShares(Minute now) const
{
    constexpr std::array<Minute, 16> kAhead{10,  20,  30,  40,  50,  60,  120,  180,
                                            240, 360, 480, 600, 720, 960, 1200, 1430};
    constexpr std::size_t kValuesMax = 4096;  // every snapshot carries them
    const std::size_t stride = kAhead.size() * view_.assignment.shards.size() / kValuesMax + 1;
    std::vector<ShardShares> all;
    for (std::size_t i = stride / 2; i < kAhead.size(); i += stride) {
        ShardPeak usual{now + kAhead[i], kOneNode};
        distribute(usual);
        ShardShares& shares = all.emplace_back(ShardShares{usual.minute});
        if (usual.profile.empty()) continue;
        for (const auto& [id, share] : usual.shards)
            shares.millionths.push_back(static_cast<std::uint32_t>(clampPpm(share)));
    }
    return all;
}

void ShardOutlook::distribute(ShardPeak& peak) const
{
    // A profile does not know how much more a row of one stage costs than a row of another.
    if (view_.assignment.routing == RoutingMode::kKeyed && view_.assignment.stages == 0)
        peak.profile = history_.usualProfile(peak.minute);
    std::map<std::uint32_t, int> sharers;  // `isolate --over` gives a slot to several shards
    for (const auto& [id, shard] : view_.assignment.shards)
        if (countOf(shard.slots) == 1) ++sharers[shard.slots.front().first];
    double sum = 0;
    for (const auto& [id, shard] : view_.assignment.shards) {
        double weight = peak.profile.shareOf(shard.slots);
        if (countOf(shard.slots) == 1) weight /= sharers[shard.slots.front().first];
        if (peak.profile.empty()) weight = loads_.of(id).rate.load + 1.0;
        sum += peak.shards[id] = weight;
    }
    for (auto& [id, load] : peak.shards)
        load *= peak.total / sum;
}

}  // namespace foreshard
