#pragma once
// From samples to what a chart draws: at most so many points, peaks kept. Pure.
#include "engine/common/model/status/history_period.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <vector>

namespace foreshard::ui {

inline constexpr std::size_t kChartPointsMax = 600;  // of one line

struct ChartPoint {
    WallMillis timeMs = 0;
    double value = 0;
    friend bool operator==(const ChartPoint&, const ChartPoint&) = default;
};

// The lowest and highest of each bucket of samples, in order of time, when there are more than
// `pointsMax`. `samples` is any random-access sequence by time; `value` reads one.
template <class Samples, class Value>
std::vector<ChartPoint> decimate(const Samples& samples, WallMillis fromMs, WallMillis toMs,
                                 std::size_t pointsMax, Value value)
{
    const auto first =
        std::lower_bound(samples.begin(), samples.end(), fromMs,
                         [](const auto& sample, WallMillis time) { return sample.wallMs < time; });
    const auto last =
        std::upper_bound(first, samples.end(), toMs,
                         [](WallMillis time, const auto& sample) { return time < sample.wallMs; });
    const auto count = static_cast<std::size_t>(last - first);
    std::vector<ChartPoint> points;
    if (count <= pointsMax) {
        points.reserve(count);
        for (auto at = first; at != last; ++at)
            points.push_back({at->wallMs, value(*at)});
        return points;
    }
    // Buckets are equal in time, because old samples are much sparser than recent ones.
    const auto buckets = static_cast<WallMillis>(std::max<std::size_t>(1, pointsMax / 2));
    const WallMillis stepMs = (std::prev(last)->wallMs - first->wallMs) / buckets + 1;
    points.reserve(pointsMax);
    for (auto to = first; to != last;) {
        const auto from = to;
        const WallMillis endMs = from->wallMs - (from->wallMs - first->wallMs) % stepMs + stepMs;
        to = std::find_if(from, last, [endMs](const auto& one) { return one.wallMs >= endMs; });
        auto low = from;
        auto high = from;
        for (auto at = from; at != to; ++at) {
            if (value(*at) < value(*low)) low = at;
            if (value(*at) > value(*high)) high = at;
        }
        if (high < low) std::swap(low, high);
        points.push_back({low->wallMs, value(*low)});
        if (high != low) points.push_back({high->wallMs, value(*high)});
    }
    return points;
}

// The same with the nearest sample on each side, so that a line through sparse samples reaches the
// edges of the chart.
template <class Samples, class Value>
std::vector<ChartPoint> lineAcross(const Samples& samples, WallRange range, Value value)
{
    using Sample = typename Samples::value_type;
    auto points = decimate(samples, range.fromMs, range.toMs, kChartPointsMax, value);
    const auto first = std::ranges::lower_bound(samples, range.fromMs, {}, &Sample::wallMs);
    const auto after = std::ranges::upper_bound(samples, range.toMs, {}, &Sample::wallMs);
    if (first != samples.begin())
        points.insert(points.begin(), {std::prev(first)->wallMs, value(*std::prev(first))});
    if (after != samples.end()) points.push_back({after->wallMs, value(*after)});
    return points;
}

// Corners of a step line: every value holds until the next.
inline std::vector<ChartPoint> stepped(const std::vector<ChartPoint>& points)
{
    std::vector<ChartPoint> corners;
    for (const ChartPoint& point : points) {
        if (!corners.empty() && corners.back().value != point.value)
            corners.push_back({point.timeMs, corners.back().value});
        else if (corners.size() > 1 && corners[corners.size() - 2].value == point.value)
            corners.pop_back();  // the middle of a flat piece
        corners.push_back(point);
    }
    return corners;
}

// The value in force at `timeMs`; null before the first.
template <class Samples>
auto sampleAt(const Samples& samples, WallMillis timeMs) -> decltype(&*samples.begin())
{
    const auto after =
        std::upper_bound(samples.begin(), samples.end(), timeMs,
                         [](WallMillis time, const auto& sample) { return time < sample.wallMs; });
    return after == samples.begin() ? nullptr : &*std::prev(after);
}

// The end of an axis from zero that holds `highest`: 1, 2, 4, 5 or 10 times a power of ten, so
// that four steps are round too.
inline double axisEnd(double highest, double least)
{
    const double wanted = std::max(highest, least);
    const double power = std::pow(10.0, std::floor(std::log10(wanted)));
    for (const double factor : {1.0, 2.0, 4.0, 6.0, 8.0, 10.0})
        if (wanted <= factor * power * (1 + 1e-9)) return factor * power;
    return 10 * power;
}

}  // namespace foreshard::ui
