#include "engine/forecast/predict/training/trace_replay.h"

#include "engine/common/base/check.h"
#include "engine/common/base/split_mix.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <numbers>
#include <numeric>

namespace foreshard {
namespace {

double drawLogUniform(SplitMix64& random, double low, double high)
{
    return low * std::pow(high / low, random.unit());
}

// The distributions of <random> differ between standard libraries; training must be repeatable.
double drawNormal(SplitMix64& random)
{
    const double radius = std::sqrt(-2 * std::log(1 - random.unit()));
    return radius * std::cos(2 * std::numbers::pi * random.unit());
}

std::uint32_t drawPoisson(SplitMix64& random, double mean)
{
    if (mean > 30) {
        const double count = mean + std::sqrt(mean) * drawNormal(random);
        return static_cast<std::uint32_t>(std::clamp(std::round(count), 0.0, 1e6));
    }
    std::uint32_t count = 0;
    const double limit = std::exp(-mean);
    double product = random.unit();
    for (; product > limit; ++count)
        product *= random.unit();
    return count;
}

// One rate per tick, with a mean of 1. The series wraps around at its end.
std::vector<double> resampledRates(const std::vector<double>& series, std::size_t ticks,
                                   SplitMix64& random)
{
    const double stepsPerTick = drawLogUniform(random, 0.02, 30);
    const auto width = static_cast<std::size_t>(std::ceil(stepsPerTick));
    const std::size_t first = random.below(series.size());
    std::vector<double> rates(ticks);
    for (std::size_t t = 0; t < ticks; ++t) {
        const auto step = first + static_cast<std::size_t>(static_cast<double>(t) * stepsPerTick);
        for (std::size_t i = 0; i < width; ++i)
            rates[t] += std::clamp(series[(step + i) % series.size()], 0.0, 1e100);
    }
    const double sum = std::accumulate(rates.begin(), rates.end(), 0.0);
    for (double& rate : rates)
        rate = sum > 0 ? rate * static_cast<double>(ticks) / sum : 1;
    return rates;
}

void addLevelShifts(std::vector<double>& rates, SplitMix64& random)
{
    const double meanTicks = drawLogUniform(random, 40, 200);
    const double spread = drawLogUniform(random, 0.2, 1.2);
    double level = 1;
    for (double& rate : rates) {
        const double before = level;
        if (random.unit() * meanTicks < 1) level = std::exp(spread * drawNormal(random));
        rate *= std::lerp(before, level, random.unit());
    }
}

// Records that a stalled reader misses arrive in a later tick.
void addReaderStalls(std::vector<double>& rates, SplitMix64& random)
{
    const double jitter = drawLogUniform(random, 0.005, 0.2);
    const double stallChance = drawLogUniform(random, 0.0005, 0.05);
    double delayed = 0;
    double stallTicks = 0;
    for (double& rate : rates) {
        if (random.unit() < stallChance) stallTicks = drawLogUniform(random, 0.2, 4);
        const double due = rate + delayed;
        delayed = stallTicks >= 1 ? due : rate * std::max(stallTicks, jitter * random.unit());
        stallTicks = std::max(0.0, stallTicks - 1);
        rate = due - delayed;
    }
}

class ReplayedShard {
public:
    explicit ReplayedShard(std::uint64_t seed) : random_(seed)
    {
        const std::size_t classes = 1 + random_.below(mix_.size());
        for (std::size_t i = 1; i < classes; ++i)
            mix_[i] = mix_[i - 1] * drawLogUniform(random_, 0.02, 1);
    }

    ShardTick tickAt(double rate)
    {
        ShardTick tick;
        double work = 0;
        for (std::size_t i = 0; i < mix_.size(); ++i) {
            tick.types[i] = drawPoisson(random_, rate * records_ * mix_[i]);
            tick.typeBytes[i] = tick.types[i] * kRecordBytes;
            tick.records += tick.types[i];
            tick.bytes += tick.typeBytes[i];
            work += tick.types[i] * kRelativeCost[i];
        }
        // The cost per frame is shared by more records at a higher rate.
        recentRate_ += 0.1 * (rate - recentRate_);
        logCost_ = 0.98 * logCost_ + costDrift_ * drawNormal(random_);
        const double cost = std::exp(logCost_) * std::pow(recentRate_ + 0.05, -batchGain_);
        tick.actual = clampPpm(load_ * work * cost / records_);
        addMetrics(tick);
        return tick;
    }

private:
    static constexpr std::uint32_t kRecordBytes = 100;
    static constexpr std::array<double, 4> kRelativeCost{1, 3, 6, 16};

    void addMetrics(ShardTick& tick)
    {
        if (random_.chance(isFrozen_ ? 50 : 3)) isFrozen_ = !isFrozen_;
        backlog_ = isFrozen_ ? backlog_ + tick.actual / 10.0 : 0.85 * backlog_;
        tick.backlog = clampPpm(backlog_ + inFlight_ * random_.unit() * tick.actual);
        if (random_.chance(5)) topKey_ = drawLogUniform(random_, 0.02, 1);
        if (tick.records > 0) {
            const double top = std::max(1U, drawPoisson(random_, topKey_ * tick.records));
            tick.topKeyShare = clampPpm(kOneNode * std::min(1.0, top / tick.records));
        }
        tick.nodeCpu = std::min(kOneNode, clampPpm(load_ * (recentRate_ + 2 + random_.unit())));
        tick.nodeMemory = memory_;
        tick.nodeNetwork = std::min(kOneNode, clampPpm(tick.bytes / 4.0));
    }

    SplitMix64 random_;
    double records_ = drawLogUniform(random_, 0.2, 5000);  // per tick at a rate of 1
    double load_ = drawLogUniform(random_, 500, 400'000);  // ppm at a rate of 1
    double costDrift_ = drawLogUniform(random_, 0.002, 0.04);
    double batchGain_ = 0.5 * random_.unit();
    double inFlight_ = drawLogUniform(random_, 0.005, 0.2);
    double topKey_ = drawLogUniform(random_, 0.02, 1);
    Ppm memory_ = clampPpm(drawLogUniform(random_, 1000, 600'000));
    std::array<double, 4> mix_{1, 0, 0, 0};  // relative rate of each cost bucket
    double recentRate_ = 1;
    double logCost_ = 0;
    double backlog_ = 0;
    bool isFrozen_ = false;
};

}  // namespace

std::vector<ShardTick> replayAsShard(const std::vector<double>& series, std::size_t ticks,
                                     std::uint64_t seed)
{
    FS_CHECK(!series.empty());
    SplitMix64 random(seed);
    std::vector<double> rates = resampledRates(series, ticks, random);
    if (random.chance(600)) addLevelShifts(rates, random);
    addReaderStalls(rates, random);
    ReplayedShard shard(random.next());
    std::vector<ShardTick> history;
    history.reserve(ticks);
    for (const double rate : rates)
        history.push_back(shard.tickAt(rate));
    return history;
}

}  // namespace foreshard
