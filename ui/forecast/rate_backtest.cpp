#include "ui/forecast/rate_backtest.h"

#include "ui/bridge/capacity_time.h"

#include <QObject>

#include <span>

namespace foreshard::ui {
namespace {

constexpr std::int64_t kBacktestMinuteMs = CapacityTime::kMsPerMinute;

struct RateMoment {
    WallMillis wallMs = 0;
    double rate = 0;
    double load = 0;
    double predicted = 0;
};

std::vector<RateMoment> rateMomentsIn(const SnapshotHistory& history, WallRange range)
{
    std::vector<RateMoment> moments;
    for (const ClusterSample& sample : history.cluster())
        if (range.has(sample.wallMs)) moments.push_back({sample.wallMs, sample.recordsPerSecond});
    for (const auto& [id, samples] : history.nodeSamples()) {
        auto sample = std::ranges::lower_bound(samples, range.fromMs, {}, &NodeSample::wallMs);
        for (RateMoment& moment : moments) {
            while (sample != samples.end() && sample->wallMs < moment.wallMs)
                ++sample;
            if (sample == samples.end() || sample->wallMs != moment.wallMs) continue;
            moment.load += sample->load;
            moment.predicted += sample->predicted;
        }
    }
    return moments;
}

// The engine forecasts load. Closing windows is load too, but brings no records.
double rateAtLoad(const RateMoment& now, double load)
{
    return now.rate * (now.load > 0 ? std::min(load / now.load, 2.0) : 1);
}

struct FutureRate {
    std::int64_t atMs = 0;
    std::array<double, 3> quantiles = {};
};

// The model's band is that of the load, whose fixed costs vary less than the arrivals do.
void widenByErrors(const RateBacktest& backtest, std::vector<FutureRate>& future)
{
    std::vector<double> errors;
    for (const RateBacktest::Step& step : backtest.steps)
        if (step.forecast >= 0 && step.arrived >= 0) errors.push_back(step.arrived - step.forecast);
    const std::size_t tenth = errors.size() / 10;
    std::ranges::sort(errors);
    for (std::size_t i = 1; tenth > 0 && i < future.size(); ++i) {
        auto& [low, median, high] = future[i].quantiles;
        low = std::min(low, std::max(0.0, median + errors[tenth]));
        high = std::max(high, median + errors[errors.size() - 1 - tenth]);
    }
}

void plotRates(const RateBacktest& backtest, const std::vector<FutureRate>& future,
               ForecastScene& scene)
{
    double highest = 0;
    for (const RateBacktest::Step& step : backtest.steps)
        if (scene.range.has(step.atMs)) highest = std::fmax(highest, step.arrived);
    for (const FutureRate& point : future)
        highest = std::fmax(highest, point.quantiles[1]);
    constexpr double kLeastScale = 0.001;
    if (highest < kLeastScale || std::isinf(highest)) {
        highest = highest > 0 ? kLeastScale : 1;
        scene.leastTop = kOneNode;
    }
    // A power of ten keeps the labels of the axis round.
    scene.ratePerValue = std::pow(10, std::ceil(std::log10(highest))) / kOneNode;
    scene.title = QObject::tr("Records per second");
    const auto value = [&scene](double rate) {
        return rate < 0 ? ScenePoint::kGap : clampPpm(rate / scene.ratePerValue);
    };
    for (const RateBacktest::Step& step : backtest.steps) {
        if (!scene.range.has(step.atMs)) continue;
        scene.actual.push_back({step.atMs, value(step.arrived)});
        if (const Ppm median = value(step.forecast); median >= 0)
            scene.earlier.push_back({step.atMs, median, median, median});
    }
    for (const auto& [atMs, rates] : future) {
        scene.future.push_back({atMs, value(rates[0]), value(rates[1]), value(rates[2])});
        if (atMs >= scene.range.toMs) break;
    }
}

}  // namespace

RateBacktest secondsBacktest(const SnapshotHistory& history, WallMillis nowMs)
{
    RateBacktest backtest{kHorizonMs[kOneSecond]};
    const std::vector<RateMoment> moments =
        rateMomentsIn(history, {nowMs - kBacktestMinuteMs / 2, nowMs});
    for (const RateMoment& moment : moments) {
        RateBacktest::Step& step = backtest.steps.emplace_back();
        step = {moment.wallMs, moment.rate};
        const auto later = std::ranges::upper_bound(moments, moment.wallMs - backtest.horizonMs, {},
                                                    &RateMoment::wallMs);
        if (later == moments.begin()) continue;
        const RateMoment& then = *std::prev(later);
        if (moment.wallMs - then.wallMs > 3 * backtest.horizonMs) continue;
        step.forecast = rateAtLoad(then, then.predicted);
        step.lastValue = then.rate;
    }
    return backtest;
}

RateBacktest historyBacktest(const CapacitySnapshot& capacity)
{
    const RateOutlook& rates = capacity.advice.rates;
    const Minute step = std::clamp<Minute>(rates.stepMinutes, 1, kMinutesPerDay);
    RateBacktest backtest{rates.horizonSteps * step * kBacktestMinuteMs};
    const auto arrived = [&rates](Minute index) {
        return index < 0 ? -1.0 : rates.past[static_cast<std::size_t>(index)].arrived;
    };
    for (Minute i = 0; i < std::ssize(rates.past); ++i) {
        backtest.steps.push_back({(rates.first + i * step) * kBacktestMinuteMs, arrived(i),
                                  rates.past[static_cast<std::size_t>(i)].forecast,
                                  arrived(i - rates.horizonSteps),
                                  arrived(i - kMinutesPerDay / step)});
    }
    if (!rates.past.empty()) return backtest;
    for (const CapacitySample& sample : capacity.past) {
        const bool isKnown = sample.recordsPerSecond > 0 || sample.load == 0;
        backtest.steps.push_back(
            {sample.minute * kBacktestMinuteMs, isKnown ? sample.recordsPerSecond : -1});
    }
    return backtest;
}

std::optional<BacktestScore> scoreOf(const RateBacktest& backtest)
{
    using Step = RateBacktest::Step;
    constexpr std::size_t kStepsMin = 5;
    std::vector<Step> steps = backtest.steps;
    std::erase_if(steps, [](const Step& one) {
        return one.arrived < 0 || one.forecast < 0 || one.lastValue < 0;
    });
    const auto lacksYesterday = [](const Step& one) { return one.yesterday < 0; };
    const bool hasYesterday = 2 * std::ranges::count_if(steps, lacksYesterday) < std::ssize(steps);
    if (hasYesterday) std::erase_if(steps, lacksYesterday);
    double arrived = 0;
    for (const Step& step : steps)
        arrived += step.arrived;
    if (steps.size() < kStepsMin || arrived <= 0) return std::nullopt;
    const auto error = [&](double Step::*guess) {
        double sum = 0;
        for (const Step& step : steps)
            sum += std::abs(step.*guess - step.arrived);
        return sum / arrived;
    };
    BacktestScore score{steps.back().atMs - steps.front().atMs, error(&Step::forecast),
                        error(&Step::lastValue)};
    if (hasYesterday) score.yesterday = error(&Step::yesterday);
    return score;
}

ForecastScene secondsRateScene(const ClusterSnapshot& now, const SnapshotHistory& history)
{
    const RateBacktest backtest = secondsBacktest(history, now.wallMs);
    ForecastScene scene;
    scene.nowMs = now.wallMs;
    scene.range = {now.wallMs - kBacktestMinuteMs / 5, now.wallMs + kHorizonMs.back()};
    if (!backtest.steps.empty())
        scene.range.fromMs = std::min(scene.range.fromMs, backtest.steps.front().atMs);
    scene.outages = history.outages();
    const FutureCurve loads = clusterFuture(now, ForecastReach::kSeconds);
    std::vector<FutureRate> future;
    for (const FuturePoint& one : loads) {
        const RateMoment present{now.wallMs, now.recordsPerSecond, 1.0 * loads.front().p50};
        const auto rate = [&present](double load) { return rateAtLoad(present, load); };
        future.push_back({one.wallMs, {rate(one.p10), rate(one.p50), rate(one.p90)}});
    }
    widenByErrors(backtest, future);
    plotRates(backtest, future, scene);
    return scene;
}

ForecastScene historyRateScene(const ClusterSnapshot& now, std::int64_t aheadMs)
{
    const CapacityTime time(now);
    const std::int64_t nowMs = time.toClock(now.wallMs);
    const RateOutlook& rates = now.capacity.advice.rates;
    ForecastScene scene;
    scene.nowMs = nowMs;
    scene.speed = time.speed();
    // The backtest of sparse input covers three weeks.
    scene.range = {nowMs - (rates.stepMinutes >= 60 ? 21 : 1) * aheadMs, nowMs + aheadMs};
    std::vector<FutureRate> future;
    future.reserve(rates.future.size());
    for (const RatePoint& one : rates.future)
        future.push_back({one.minute * kBacktestMinuteMs, {one.p10, one.p50, one.p90}});
    plotRates(historyBacktest(now.capacity), future, scene);
    if (scene.actual.size() < 2 && future.empty())
        scene.emptyText = QObject::tr("This chart starts after two minutes of input.");
    return scene;
}

}  // namespace foreshard::ui
