#include "ui/timeline/timeline_rows.h"

#include <algorithm>
#include <map>

namespace foreshard::ui {

namespace {

constexpr std::size_t kLately = 20;

double tookMs(const CheckpointInfo& bar) { return barEndMs(bar) - barStartMs(bar); }

std::vector<TimelineRow> byNumber(const TimelineScene& scene)
{
    std::vector<TimelineRow> rows;
    rows.reserve(scene.lanes().size());
    for (std::size_t i = 0; i < scene.lanes().size(); ++i)
        rows.push_back({.node = scene.lanes()[i].node, .lane = i});
    return rows;
}

std::vector<TimelineRow> underNodes(const TimelineScene& scene, const std::set<NodeId>& folded)
{
    std::map<NodeId, std::vector<std::size_t>> nodes;
    for (std::size_t i = 0; i < scene.lanes().size(); ++i)
        nodes[scene.lanes()[i].node].push_back(i);
    std::vector<TimelineRow> rows;
    for (const auto& [node, lanes] : nodes) {
        const bool closed = folded.contains(node);
        rows.push_back({.node = node, .shards = lanes.size(), .folded = closed});
        if (closed) continue;
        for (const std::size_t lane : lanes)
            rows.push_back({.node = node, .lane = lane});
    }
    return rows;
}

double atShare(const std::vector<double>& sorted, double share)
{
    return sorted[static_cast<std::size_t>(share * static_cast<double>(sorted.size() - 1))];
}

}  // namespace

double slowestLatelyMs(const TimelineLane& lane)
{
    double most = 0;
    const std::size_t from = lane.bars.size() - std::min(lane.bars.size(), kLately);
    for (std::size_t i = from; i < lane.bars.size(); ++i)
        most = std::max(most, tookMs(lane.bars[i]));
    return most;
}

std::vector<TimelineRow> timelineRows(const TimelineScene& scene, TimelineOrder order,
                                      const std::set<NodeId>& folded)
{
    if (order == TimelineOrder::kNode) return underNodes(scene, folded);
    std::vector<TimelineRow> rows = byNumber(scene);
    if (order == TimelineOrder::kShard) return rows;
    std::vector<double> slowness;
    for (const TimelineLane& lane : scene.lanes())
        slowness.push_back(slowestLatelyMs(lane));
    std::stable_sort(rows.begin(), rows.end(), [&](const TimelineRow& a, const TimelineRow& b) {
        return slowness[*a.lane] > slowness[*b.lane];
    });
    return rows;
}

std::optional<std::size_t> rowOf(const TimelineScene& scene, const std::vector<TimelineRow>& rows,
                                 ShardId shard)
{
    const auto lane = scene.laneOf(shard);
    const auto row = std::ranges::find(rows, lane, &TimelineRow::lane);
    if (!lane || row == rows.end()) return std::nullopt;
    return static_cast<std::size_t>(row - rows.begin());
}

AreaSummary summaryOf(const TimelineScene& scene, const std::vector<TimelineRow>& rows,
                      const TimelineArea& area)
{
    AreaSummary sum;
    std::vector<double> took;
    for (std::size_t row = area.firstRow; row <= area.lastRow && row < rows.size(); ++row) {
        if (!rows[row].lane) continue;
        const TimelineLane& lane = scene.lanes()[*rows[row].lane];
        ++sum.shards;
        const auto from = std::lower_bound(
            lane.bars.begin(), lane.bars.end(), area.fromMs,
            [](const CheckpointInfo& bar, double time) { return barStartMs(bar) < time; });
        for (auto bar = from; bar != lane.bars.end() && barStartMs(*bar) <= area.toMs; ++bar) {
            ++sum.checkpoints;
            if (bar->kind == CheckpointKind::kFull) ++sum.full;
            sum.bytes += bar->bytes;
            sum.keys += bar->keys;
            took.push_back(tookMs(*bar));
            if (took.back() >= sum.mostMs) {
                sum.mostMs = took.back();
                sum.slowest = lane.shard;
            }
        }
    }
    if (took.empty()) return sum;
    std::sort(took.begin(), took.end());
    sum.p50Ms = atShare(took, 0.5);
    sum.p95Ms = atShare(took, 0.95);
    return sum;
}

}  // namespace foreshard::ui
