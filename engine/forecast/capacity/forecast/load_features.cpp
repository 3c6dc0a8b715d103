#include "engine/forecast/capacity/forecast/load_features.h"

#include "engine/common/base/split_mix.h"
#include "engine/forecast/capacity/capacity_rule.h"

#include <algorithm>
#include <cmath>

namespace foreshard {
namespace {

struct Season {
    const char* name;
    Minute minutes;
    std::size_t cycles;
    Minute jitterMinutes;  // by which a recurring burst may be early or late
};
constexpr std::size_t kCyclesMax = 24;
constexpr std::array kSeasons{Season{"hour", 60, kCyclesMax, 2},
                              Season{"day", kMinutesPerDay, 14, 20},
                              Season{"week", 7 * kMinutesPerDay, 5, 20}};
constexpr std::array kSeasonColumns{"known",        "median_rise",  "upper_rise",   "similar_rise",
                                    "median_peak",  "upper_peak",   "last_peak",    "nearby_peak",
                                    "median_point", "median_level", "median_trend", "nearby_rise",
                                    "highest_rise", "started_rise"};
constexpr std::array kAverageGains{0.6F, 0.3F, 0.12F, 0.04F, 0.01F, 0.001F};
constexpr std::array kVolatilityGains{0.2F, 0.02F};
constexpr std::size_t kTrendAverage = 2;
constexpr float kLogLimit = 6;

// One value for each earlier cycle of a season.
class CycleValues {
public:
    void add(float value)
    {
        std::size_t at = count_++;
        for (; at > 0 && sorted_[at - 1] > value; --at)
            sorted_[at] = sorted_[at - 1];
        sorted_[at] = value;
    }
    float median() const { return (sorted_[(count_ - 1) / 2] + sorted_[count_ / 2]) / 2; }
    float highest() const { return sorted_[count_ - 1]; }
    float upper() const { return sorted_[count_ * 9 / 10]; }

private:
    std::array<float, kCyclesMax> sorted_{};
    std::size_t count_ = 0;
};

float changeFromUsual(float value, float& usual)
{
    if (value <= 0) return 0;
    usual = usual > 0 ? std::lerp(usual, value, 0.02F) : value;
    return std::clamp(std::log(value / usual), -1.0F, 1.0F);
}

}  // namespace

std::vector<std::string> LoadFeatures::columns()
{
    std::vector<std::string> names{
        "horizon",      "step",         "scale",        "mean",      "previous",   "peak_4",
        "peak_12",      "peak_60",      "acceleration", "slope",     "fast_rise",  "slow_rise",
        "recent_rise",  "average_2",    "average_3",    "average_8", "average_25", "average_100",
        "average_1000", "volatility_5", "volatility_50"};
    for (const Season& season : kSeasons)
        for (const char* column : kSeasonColumns)
            names.push_back(std::string(season.name) + "_" + column);
    names.insert(names.end(), {"record_cost", "record_size", "backlog", "cpu"});
    return names;
}

void LoadFeatures::add(const LoadStep& step)
{
    const bool isGap = std::isnan(step.load);
    const std::size_t day = stepsIn(kMinutesPerDay, stepMinutes_);
    if (!isGap)
        meanLoad_ +=
            (step.load - meanLoad_) / std::min(++measuredSteps_, 14.0 * static_cast<double>(day));
    Trend trend = trends_.empty() ? Trend{} : trends_.back();
    trend.offset = 0.05 * meanLoad_ + 1e-6;
    auto level = static_cast<float>(std::log((isGap ? 0 : step.load) + trend.offset));
    if (isGap && size() > 0) level = levels_[size() - (size() >= day ? day : 1)];
    const auto startGain = static_cast<float>(1 / std::max(measuredSteps_, 1.0));
    for (std::size_t i = 0; i < kAverageGains.size(); ++i)
        trend.averages[i] =
            std::lerp(trend.averages[i], level, std::max(kAverageGains[i], startGain));
    for (std::size_t i = 0; i < kVolatilityGains.size() && measuredSteps_ > 1; ++i)
        trend.volatility[i] =
            std::lerp(trend.volatility[i], std::abs(level - levels_.back()), kVolatilityGains[i]);
    if (!isGap && measuredSteps_ > 1) {
        const float change = level - trends_.back().averages[1];
        trend.squaredChange = std::lerp(trend.squaredChange, change * change,
                                        std::max(1 / static_cast<float>(3 * day), startGain));
    }
    trend.live = {changeFromUsual(step.nanosPerRecord, usualMix_[0]),
                  changeFromUsual(step.bytesPerRecord, usualMix_[1]),
                  std::clamp(step.backlogSeconds / (60 * std::exp(level)), 0.0F, 1.0F),
                  std::clamp(step.cpu, 0.0F, 1.0F)};
    loads_.push_back(step.load);
    levels_.push_back(level);
    trends_.push_back(trend);
}

void LoadFeatures::dropOldest(std::size_t steps)
{
    const auto count = static_cast<std::ptrdiff_t>(steps);
    loads_.erase(loads_.begin(), loads_.begin() + count);
    levels_.erase(levels_.begin(), levels_.begin() + count);
    trends_.erase(trends_.begin(), trends_.begin() + count);
}

float LoadFeatures::scaleOf(std::size_t step, std::size_t horizon) const
{
    return (0.01F + std::sqrt(trends_[step].squaredChange))
           * std::pow(static_cast<float>(horizon), 0.25F);
}

// Of the rises over one horizon that end between the two steps.
float LoadFeatures::steepestRise(std::size_t first, std::size_t last, std::size_t horizon) const
{
    float rise = 0;
    for (std::size_t step = std::max(first, horizon); step <= last; step += horizon / 4 + 1)
        rise = std::max(rise, levels_[step] - levels_[step - horizon]);
    return rise;
}

float LoadFeatures::peakLevel(std::size_t first, std::size_t last) const
{
    // Long ranges are sampled, which bounds the cost of a row.
    const std::size_t stride = (last - first) / 96 + 1;
    float peak = levels_[last];
    for (std::size_t step = first; step < last; step += stride)
        peak = std::max(peak, levels_[step]);
    return peak;
}

void LoadFeatures::appendSeason(std::size_t step, std::size_t horizon, std::size_t season,
                                std::vector<float>& rows) const
{
    const std::size_t period = stepsIn(kSeasons[season].minutes, stepMinutes_);
    const std::size_t jitter = stepsIn(kSeasons[season].jitterMinutes, stepMinutes_);
    const std::size_t firstCycle = (horizon + period - 1) / period;
    const std::size_t lastCycle = std::min(firstCycle + kSeasons[season].cycles - 1, step / period);
    if (period < 3 || lastCycle < firstCycle)
        return rows.resize(rows.size() + kSeasonColumns.size());
    const float now = levels_[step];
    const float scale = scaleOf(step, horizon);
    const float trendNow = trends_[step].averages[kTrendAverage] - now;
    std::array<CycleValues, 7> values;
    auto& [rises, peaks, nearby, points, levels, trends, nearbyRises] = values;
    float lastPeak = 0;
    float similarRise = 0;
    float similarity = 0;
    for (std::size_t cycle = lastCycle; cycle >= firstCycle; --cycle) {
        const std::size_t then = step - cycle * period;
        const float peak = peakLevel(then + 1, then + horizon);
        const float trend = trends_[then].averages[kTrendAverage] - levels_[then];
        lastPeak = peak - now;
        rises.add(peak - levels_[then]);
        peaks.add(lastPeak);
        nearby.add(
            peakLevel(then + 1 - std::min(then, jitter), std::min(then + horizon + jitter, step))
            - now);
        points.add(levels_[then + horizon] - now);
        levels.add(levels_[then] - now);
        trends.add(trend);
        const std::size_t reach = 2 * jitter;
        nearbyRises.add(steepestRise(then + horizon - std::min(then, reach),
                                     std::min(then + horizon + reach, step), horizon));
        const float distance =
            0.03F + std::abs(trend - trendNow) + 0.2F * std::abs(levels_[then] - now);
        similarRise += (peak - levels_[then]) / (distance * distance);
        similarity += 1 / (distance * distance);
    }
    rows.insert(rows.end(), {scale, rises.median(), rises.upper(), similarRise / similarity,
                             peaks.median(), peaks.upper(), lastPeak, nearby.median(),
                             points.median(), levels.median(), trends.median(), nearbyRises.upper(),
                             rises.highest(), rises.upper() * std::tanh(-trendNow / scale)});
}

void LoadFeatures::appendRow(std::size_t step, std::size_t horizon, std::vector<float>& rows) const
{
    const float scale = scaleOf(step, horizon);
    const Trend& trend = trends_[step];
    const float now = levels_[step];
    const auto earlier = [&](std::size_t steps) { return step - std::min(step, steps); };
    const float slope = now - levels_[earlier(horizon)];
    rows.insert(rows.end(), {std::log(static_cast<float>(horizon)) / 4,
                             std::log(static_cast<float>(stepMinutes_)) / 4, std::log(scale) / 2});
    const std::size_t start = rows.size();
    rows.insert(rows.end(),
                {static_cast<float>(std::log(20 * trend.offset)) - now, levels_[earlier(1)] - now,
                 peakLevel(earlier(3), step) - now, peakLevel(earlier(11), step) - now,
                 peakLevel(earlier(59), step) - now,
                 slope - levels_[earlier(horizon)] + levels_[earlier(2 * horizon)],
                 std::max(slope, 0.0F), std::max(trend.averages[0] - trend.averages[2], 0.0F),
                 std::max(trend.averages[1] - trend.averages[3], 0.0F),
                 steepestRise(earlier(120), step, horizon)});
    for (const float average : trend.averages)
        rows.push_back(average - now);
    rows.insert(rows.end(), trend.volatility.begin(), trend.volatility.end());
    for (std::size_t season = 0; season < kSeasons.size(); ++season)
        appendSeason(step, horizon, season, rows);
    for (float& value : std::span(rows).subspan(start))
        value = std::clamp(value, -kLogLimit, kLogLimit) / scale;
    for (const float value : trend.live)
        rows.push_back(kLiveFeatureRange * value);
}

double LoadFeatures::loadOf(std::size_t step, std::size_t horizon, double output) const
{
    const double level =
        levels_[step] + std::clamp<double>(output * scaleOf(step, horizon), -kLogLimit, kLogLimit);
    return std::max(std::exp(level) - trends_[step].offset, 0.0);
}

void LoadFeatures::drawExamples(HorizonRange horizons, std::size_t count, std::uint64_t seed,
                                LoadExamples& examples) const
{
    if (size() <= horizons.shortest) return;
    const std::size_t end = size() - horizons.shortest;
    // Skips the oldest steps, which lack the seasons that the newest ones have.
    std::size_t first = 0;
    for (const Season& season : kSeasons)
        if (const std::size_t period = stepsIn(season.minutes, stepMinutes_); end >= 2 * period)
            first = period;
    // The oldest step of a full history has a twelfth of the weight of the newest.
    const double fadeMinutes =
        0.4 * std::max<double>(kLoadHistoryMinutes, static_cast<double>(end) * stepMinutes_);
    std::vector<double> weights(end);
    double total = 0;
    for (std::size_t step = first; step < end; ++step) {
        if (std::isnan(loads_[step])) continue;
        weights[step] = std::min(loads_[step], 10 * meanLoad_) + 0.2 * meanLoad_ + 1e-6;
        weights[step] *= std::exp(-static_cast<double>(end - step) * stepMinutes_ / fadeMinutes);
        total += weights[step];
    }
    SplitMix64 random(seed);
    const double spread =
        static_cast<double>(horizons.longest + 1) / static_cast<double>(horizons.shortest);
    double due = random.unit();
    for (std::size_t step = first; step < end && total > 0; ++step) {
        due += weights[step] * static_cast<double>(count) / total;
        while (due >= 1) {
            --due;
            const auto horizon = static_cast<std::size_t>(static_cast<double>(horizons.shortest)
                                                          * std::pow(spread, random.unit()));
            if (step + horizon >= size() || std::isnan(loads_[step + horizon])) continue;
            const float scale = scaleOf(step, horizon);
            appendRow(step, horizon, examples.inputs);
            examples.targets.push_back((peakLevel(step + 1, step + horizon) - levels_[step])
                                       / scale);
            examples.targets.push_back((levels_[step + horizon] - levels_[step]) / scale);
        }
    }
}

}  // namespace foreshard
