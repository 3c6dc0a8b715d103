#include "ui/heatmap/heatmap_grid.h"

#include "ui/bridge/health/outages.h"

#include <algorithm>
#include <utility>

namespace foreshard::ui {
namespace {

constexpr std::int64_t kColumnsMax = 4000;  // more than any screen has

}  // namespace

void HeatmapGrid::show(const SnapshotHistory& history, Shown shown)
{
    const auto& samples = history.cluster();
    const WallMillis oldest = samples.empty() ? 0 : samples.front().wallMs;
    const std::int64_t to = shown.toMs / shown.stepMs;
    const std::int64_t from = std::max(shown.fromMs / shown.stepMs, to - kColumnsMax);
    // An older beginning: the past was read from files meanwhile.
    const bool other = shown.rows != shown_.rows || shown.metric != shown_.metric
                       || shown.stepMs != shown_.stepMs || history.generation() != generation_
                       || oldest < oldestMs_ || from < first_
                       || from >= first_ + static_cast<std::int64_t>(columns_.size());
    if (other) {
        columns_.clear();
        first_ = from;
    }
    shown_ = std::move(shown);
    generation_ = history.generation();
    oldestMs_ = oldest;
    for (; first_ < from; ++first_)
        columns_.pop_front();
    // The newest one may have been cut before its time was over, or be over too early now.
    const auto wanted = static_cast<std::size_t>(to - from + 1);
    if (!columns_.empty()) columns_.resize(std::min(columns_.size(), wanted) - 1);
    while (columns_.size() < wanted)
        columns_.push_back(cut(history, first_ + static_cast<std::int64_t>(columns_.size())));
    outages_ = history.outages();
    const float forecast = shown_.forecast.empty() ? 0 : std::ranges::max(shown_.forecast);
    std::vector<float> peaks;
    for (const Column& column : columns_)
        if (!column.empty()) peaks.push_back(std::ranges::max(column));
    std::erase_if(peaks, [](float peak) { return peak <= 0; });
    std::ranges::sort(peaks);
    highest_ = scaleTop_ = forecast;
    if (peaks.empty()) return;
    highest_ = std::max(forecast, peaks.back());
    scaleTop_ = std::max(forecast, std::min(peaks.back(), 2 * peaks[peaks.size() * 9 / 10]));
}

HeatmapGrid::Column HeatmapGrid::cut(const SnapshotHistory& history, std::int64_t number) const
{
    const WallMillis begin = std::max(number * shown_.stepMs, shown_.fromMs);
    const WallMillis end = std::min((number + 1) * shown_.stepMs, shown_.toMs + 1);
    Column column(shown_.rows.size(), -1);
    for (std::size_t row = 0; row < column.size(); ++row) {
        const auto& samples = history.samples(shown_.rows[row]);
        auto at = std::lower_bound(
            samples.begin(), samples.end(), begin,
            [](const LoadSample& sample, WallMillis time) { return sample.wallMs < time; });
        // Where samples are further apart than columns, the nearest one on this side of any
        // outage applies.
        if (at != samples.begin() && at != samples.end() && at->wallMs >= end) {
            if (!crossesOutage(history.outages(), std::prev(at)->wallMs, begin))
                column[row] = static_cast<float>(metricOf(shown_.metric, *std::prev(at)));
            else if (!crossesOutage(history.outages(), end, at->wallMs))
                column[row] = static_cast<float>(metricOf(shown_.metric, *at));
        }
        for (; at != samples.end() && at->wallMs < end; ++at)
            column[row] = std::max(column[row], static_cast<float>(metricOf(shown_.metric, *at)));
    }
    return column;
}

WallMillis HeatmapGrid::timeOf(std::size_t column) const
{
    return (first_ + static_cast<std::int64_t>(column)) * shown_.stepMs;
}

std::optional<double> HeatmapGrid::at(std::size_t row, std::size_t column) const
{
    if (column >= columns_.size() || row >= columns_[column].size()) return std::nullopt;
    const float value = columns_[column][row];
    return value < 0 ? std::nullopt : std::optional<double>(value);
}

}  // namespace foreshard::ui
