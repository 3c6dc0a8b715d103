#include "ui/forecast/rate_backtest.h"

#include "ui/bridge/capacity_time.h"

#include <QObject>

#include <span>

namespace foreshard::ui {
namespace {

constexpr std::int64_t kBacktestMinuteMs = CapacityTime::kMsPerMinute;

struct FutureRate {
    std::int64_t atMs = 0;
    std::array<double, 3> quantiles = {};
};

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
