#pragma once
// What the charts say in words about a moment, and the chart of a job metric.
#include "ui/bridge/engine_bridge.h"
#include "ui/models/shard_metric.h"
#include "ui/theme/tokens.h"
#include "ui/views/load_charts_data.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace foreshard::ui {

class LoadChartsPanel;

inline double highestOf(const std::vector<ChartPoint>& points)
{
    double highest = 0;
    for (const ChartPoint& point : points)
        highest = std::max(highest, point.value);
    return highest;
}

enum class JobMetric : std::uint8_t {
    kLatency,
    kThroughput,
    kLag
};
inline constexpr int kJobMetrics = 3;

struct ChartWords {
    const EngineBridge& bridge;
    const Tokens& tokens;
    WallMillis atMs;

    // Of the node if there is one, else of the shard.
    void sayLoad(LoadChartsPanel& panel, ShardId chosen, std::optional<NodeId> chosenNode) const;
    // `newest`: the reason is known for no other moment.
    void sayInterval(LoadChartsPanel& panel, ShardId chosen, bool newest) const;
    void sayFigure(LoadChartsPanel& panel, ShardId chosen, ShardMetric metric) const;
    void sayFigure(LoadChartsPanel& panel, JobMetric metric) const;
    void sayJob(LoadChartsPanel& panel) const;
    // Of the panel's outlook. REQUIRES: `atMs` is in the future.
    void sayForecast(LoadChartsPanel& panel) const;
};

void drawJobMetric(LoadChartsPanel& panel, const EngineBridge& bridge, JobMetric metric,
                   std::int64_t latencyLimitMs);

}  // namespace foreshard::ui
