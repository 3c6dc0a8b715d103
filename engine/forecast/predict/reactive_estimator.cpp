#include "engine/forecast/predict/reactive_estimator.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::size_t kMeanTicks = 5;
constexpr std::size_t kHorizonLength = 10;  // one second
constexpr std::size_t kErrorsKept = 120;
// With this many new errors the quantiles are taken anew: they hardly move from one tick to the
// next, and a thousand shards have two thousand of them.
constexpr std::size_t kErrorsNew = 10;
// After this long without load every number in the lists is zero.
constexpr std::uint32_t kIdleTicks = kErrorsKept + 2 * kHorizonLength;

Ppm meanOfNewest(const std::vector<Ppm>& loads, std::size_t ticks)
{
    const std::size_t count = std::min(ticks, loads.size());
    if (count == 0) return 0;
    std::int64_t sum = 0;
    for (std::size_t i = loads.size() - count; i < loads.size(); ++i)
        sum += loads[i];
    return static_cast<Ppm>(sum / static_cast<std::int64_t>(count));
}

Ppm quantileOf(std::vector<Ppm>& values, std::size_t tenths)
{
    const std::size_t rank = (values.size() - 1) * tenths / 10;
    std::nth_element(values.begin(), values.begin() + static_cast<std::ptrdiff_t>(rank),
                     values.end());
    return values[rank];
}

void keepNewest(std::vector<Ppm>& values, std::size_t count, Ppm newest)
{
    if (values.size() == count) values.erase(values.begin());
    values.push_back(newest);
}

Ppm addWithoutOverflow(Ppm a, Ppm b)
{
    const std::int64_t sum = static_cast<std::int64_t>(a) + b;
    return static_cast<Ppm>(std::clamp<std::int64_t>(sum, 0, INT32_MAX));
}

}  // namespace

void ReactiveEstimator::push(const ShardTick& tick)
{
    History& history = shards_[tick.shard];
    const Ppm load = std::max<Ppm>(tick.actual, 0);
    if (load == 0 && (history.loads.empty() || history.idleTicks >= kIdleTicks)) {
        const std::uint32_t idle = std::min(history.idleTicks + 1, kIdleTicks);
        history = History();
        history.idleTicks = idle;
        return;
    }
    if (history.loads.empty()) {
        const std::size_t idle = std::min<std::size_t>(history.idleTicks, kHorizonLength);
        history.loads.assign(idle, 0);
        history.estimates.assign(idle, 0);
    }
    history.idleTicks = load == 0 ? history.idleTicks + 1 : 0;
    keepNewest(history.loads, kHorizonLength, load);
    if (history.estimates.size() == kHorizonLength) {
        const Ppm actual = meanOfNewest(history.loads, kHorizonLength);
        keepNewest(history.errors, kErrorsKept, actual - history.estimates.front());
        if (++history.newErrors >= kErrorsNew) measureSpread(history);
    }
    keepNewest(history.estimates, kHorizonLength, meanOfNewest(history.loads, kMeanTicks));
}

bool ReactiveEstimator::isBusy(ShardId shard) const
{
    const auto found = shards_.find(shard);
    return found != shards_.end() && !found->second.loads.empty();
}

std::optional<Ppm> ReactiveEstimator::lastSecond(ShardId shard) const
{
    const auto found = shards_.find(shard);
    if (found == shards_.end() || found->second.loads.size() < kHorizonLength) return std::nullopt;
    return meanOfNewest(found->second.loads, kHorizonLength);
}

void ReactiveEstimator::measureSpread(History& history)
{
    history.newErrors = 0;
    std::vector<Ppm> errors = history.errors;
    history.below = std::min<Ppm>(quantileOf(errors, 1), 0);
    history.above = std::max<Ppm>(quantileOf(errors, 9), 0);
}

LoadForecast ReactiveEstimator::estimate(ShardId shard) const
{
    const auto found = shards_.find(shard);
    if (found == shards_.end()) return {.shard = shard};
    const History& history = found->second;
    const Ppm p50 = meanOfNewest(history.loads, kMeanTicks);
    return {.shard = shard,
            .p10 = addWithoutOverflow(p50, history.below),
            .p50 = p50,
            .p90 = addWithoutOverflow(p50, history.above)};
}

}  // namespace foreshard
