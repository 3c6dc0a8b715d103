#include "engine/forecast/predict/interval_order.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr double kClearlyMoreLoad = 1.25;
constexpr double kClearlyShorter = 0.9;
constexpr double kHysteresis = 0.8;

struct Ranked {
    double load = 0;
    std::size_t index = 0;
    std::uint32_t ms = 0;
    std::uint32_t shortestMs = 0;
};

std::uint32_t scaledMs(std::uint32_t ms, double factor)
{
    return std::max(kTargetIntervalMinMs, static_cast<std::uint32_t>(ms * factor));
}

// `shards` are sorted by ascending load.
void shortenBusier(std::vector<Ranked>& shards, std::uint32_t longestMs)
{
    std::uint32_t limit = UINT32_MAX;
    auto lighter = shards.begin();
    auto muchLighter = shards.begin();
    for (Ranked& shard : shards) {
        for (; lighter->load < shard.load; ++lighter)
            limit = std::min(limit, lighter->ms);
        for (; muchLighter->load * kClearlyMoreLoad < shard.load; ++muchLighter) {
            if (muchLighter->ms < longestMs)
                limit = std::min(limit, scaledMs(muchLighter->ms, kClearlyShorter));
        }
        shard.ms = std::min(shard.ms, std::max(limit, shard.shortestMs));
    }
}

}  // namespace

std::vector<std::uint32_t> orderIntervals(const std::vector<IntervalCandidate>& candidates,
                                          std::uint32_t longestMs)
{
    std::vector<std::uint32_t> intervals;
    intervals.reserve(candidates.size());
    std::vector<Ranked> busy;
    for (const IntervalCandidate& one : candidates) {
        if (one.load > 0 || one.wantedMs < longestMs)
            busy.push_back({one.load, intervals.size(), one.wantedMs, one.shortestMs});
        intervals.push_back(one.wantedMs);
    }
    std::ranges::sort(busy, {}, &Ranked::load);
    shortenBusier(busy, longestMs);
    for (Ranked& shard : busy) {
        const std::uint32_t current = candidates[shard.index].currentMs;
        const bool isClose = current > kHysteresis * shard.ms && shard.ms > kHysteresis * current;
        if (isClose && shard.ms < longestMs) shard.ms = current;
        shard.shortestMs = scaledMs(shard.shortestMs, kHysteresis);
    }
    // The intervals that were kept may be out of order.
    shortenBusier(busy, longestMs);
    for (const Ranked& shard : busy)
        intervals[shard.index] = shard.ms;
    return intervals;
}

}  // namespace foreshard
