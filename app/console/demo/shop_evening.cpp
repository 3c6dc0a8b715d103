#include "app/console/demo/shop_evening.h"

#include "engine/common/base/split_mix.h"
#include "engine/control/memory/capacity_clock.h"

#include <cmath>

namespace foreshard::shop_evening {

std::string sql(const std::string& input)
{
    return R"(CREATE TABLE events (
    type TEXT, at TIMESTAMPTZ, customer TEXT, article TEXT, amount DECIMAL(9, 2),
    WATERMARK FOR at AS at - INTERVAL '1' MINUTE
) WITH (connector = 'zmq', endpoint = ')"
           + input + R"(');

CREATE MATERIALIZED VIEW customers AS
SELECT customer, count(*) AS events, sum(amount) AS spent FROM events GROUP BY customer;

CREATE MATERIALIZED VIEW sales AS
SELECT window_start, split_part(article, '-', 1) AS category, sum(amount) AS revenue
FROM tumble(events, at, INTERVAL '30' MINUTE)
WHERE type = 'payment'
GROUP BY window_start, window_end, split_part(article, '-', 1);
)";
}

RunSettings settings()
{
    // Each row waits 8 ms instead of computing, so that two cores can run all nodes.
    return {{"operator", {"work?scale=400"}},
            {"shards", {"16"}},
            {"autoscale", {"2..8"}},
            {"max-wait", {"3m"}},
            {"provision-delay", {"6s"}},
            {"capacity-clock", {"300x@" + isoMoment(startOfMinute(kStart)) + ",paused"}},
            {"retain-bytes", {"256000000"}}};
}

Result<RunWords> runWords(const std::string& input, const std::string& data)
{
    RunSettings all = settings();
    all.insert({{"query", {sql(input)}}, {"data", {data}}, {"nodes", {"2"}}, {"members", {"3"}}});
    return parseEngineOptions(all);
}

double rateAt(Minute minute)
{
    constexpr double kOffPeakRate = 90;
    constexpr double kPeakFactor = 4;
    constexpr double kRampMinutes = 70;
    const Minute days = (floorTo(minute, kMinutesPerDay) - kMidnight) / kMinutesPerDay;
    SplitMix64 day(static_cast<std::uint64_t>(days));
    const double height = kPeakFactor * (0.93 + 0.14 * day.unit());
    const Minute usual = minute - days * kMinutesPerDay + static_cast<Minute>(day.below(21)) - 10;
    const auto outside = static_cast<double>(std::max(kPeakStart - usual, usual - kPeakEnd));
    const double share = std::clamp(1 - outside / kRampMinutes, 0.0, 1.0);
    const double noise = 0.95 + 0.1 * SplitMix64(static_cast<std::uint64_t>(minute)).unit();
    return kOffPeakRate * std::pow(height, share) * noise;
}

LoadSeries history(double secondsPerRecord)
{
    LoadSeries series{kStart - kHistoryMinutes, {}};
    while (series.end() < kStart) {
        const double rate = rateAt(series.end());
        series.minutes.push_back({.load = clampPpm(rate * secondsPerRecord * kOneNode),
                                  .recordsPerSecond = static_cast<float>(rate)});
    }
    return series;
}

}  // namespace foreshard::shop_evening
