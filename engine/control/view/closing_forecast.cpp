#include "engine/control/view/closing_forecast.h"

#include <algorithm>

namespace foreshard {

void ClosingForecast::onStreamTime(std::int64_t streamTimeMs, Instant now)
{
    addTime(0, streamTimeMs, now);
}

void ClosingForecast::onWatermarks(const std::vector<EdgeStageReport>& stages, Instant now)
{
    for (std::uint32_t i = 0; i < stages.size(); ++i)
        addTime(i + 1, stages[i].watermarkMs, now);
}

void ClosingForecast::setStage(ShardId shard, std::uint32_t stage)
{
    if (stage > 0) shards_[shard].stage = stage;
}

void ClosingForecast::addTime(std::uint32_t stage, std::int64_t timeMs, Instant now)
{
    constexpr Nanos kLately = 3s;
    if (timeMs == kNoTime) return;
    Times& times = times_[stage];
    times.emplace_back(now, timeMs);
    while (times.size() > 2 && now - times.front().first > kLately)
        times.pop_front();
}

void ClosingForecast::onReport(ShardId id, const TimerReport& timers)
{
    constexpr double kKept = 0.99;
    if (times_.empty()) return;
    Shard& shard = shards_[id];
    // An owner that has just begun counts from zero.
    if (timers.fired > shard.timers.fired && timers.firedNanos >= shard.timers.firedNanos) {
        const std::int64_t nanos = timers.firedNanos - shard.timers.firedNanos;
        fired_ = kKept * fired_ + static_cast<double>(timers.fired - shard.timers.fired);
        firedNanos_ = kKept * firedNanos_ + static_cast<double>(nanos);
        shard.spent += Nanos{nanos};
    }
    shard.timers = timers;
}

Ppm ClosingForecast::of(ShardId id, std::int32_t horizonMs) const
{
    const Shard* const shard = times_.empty() ? nullptr : shards_.find(id);
    if (shard == nullptr || shard->timers.sample.empty() || !times_.contains(shard->stage))
        return 0;
    const Times& times = times_.at(shard->stage);
    const auto now = static_cast<double>(times.back().second);
    const double passed = toMillis(times.back().first - times.front().first);
    const double speed =
        passed > 0 ? (now - static_cast<double>(times.front().second)) / passed : 0;
    const std::vector<std::int64_t>& sample = shard->timers.sample;
    const auto due = std::count_if(sample.begin(), sample.end(), [&](std::int64_t ms) {
        return static_cast<double>(ms) <= now + speed * horizonMs;
    });
    const double timers = static_cast<double>(shard->timers.waiting) * static_cast<double>(due)
                          / static_cast<double>(sample.size());
    return clampPpm(timers * firedNanos_ / fired_ / horizonMs);  // ns in a ms are ppm
}

Nanos ClosingForecast::takeSpent(ShardId shard)
{
    return times_.empty() ? Nanos{0} : std::exchange(shards_[shard].spent, Nanos{0});
}

}  // namespace foreshard
