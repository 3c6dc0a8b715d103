#include "ui/timeline/timeline_rows.h"

#include <algorithm>
#include <map>

namespace foreshard::ui {

namespace {

constexpr std::size_t kLately = 20;

double tookMs(const CheckpointInfo& bar) { return barEndMs(bar) - barStartMs(bar); }

std::vector<TimelineRow> byNumber(const TimelineScene& scene, std::uint32_t partition)
{
    std::vector<TimelineRow> rows;
    rows.reserve(scene.lanes().size());
    for (std::size_t i = 0; i < scene.lanes().size(); ++i)
        if (partition == kNoPartition || partitionOfShard(scene.lanes()[i].shard) == partition)
            rows.push_back({.lane = i});
    return rows;
}

std::vector<TimelineRow> underHeadlines(const TimelineScene& scene, const TimelineArrangement& how,
                                        const std::vector<TimelineRow>& all)
{
    std::map<std::uint32_t, std::vector<std::size_t>> groups;
    for (const TimelineRow& row : all) {
        const TimelineLane& lane = scene.lanes()[*row.lane];
        const bool byNode = how.order == TimelineOrder::kNode;
        groups[byNode ? lane.node.value : lane.stage].push_back(*row.lane);
    }
    const bool many = all.size() > TimelineArrangement::kLanesUnfolded;
    std::vector<TimelineRow> rows;
    for (const auto& [group, lanes] : groups) {
        const bool closed = how.folded.contains(group) ? how.folded.at(group)
                                                       : many && group != groups.rbegin()->first;
        rows.push_back({.group = group, .members = lanes, .folded = closed});
        if (closed) continue;
        for (const std::size_t lane : lanes)
            rows.push_back({.lane = lane});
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

std::vector<TimelineRow> timelineRows(const TimelineScene& scene, const TimelineArrangement& how)
{
    std::vector<TimelineRow> rows = byNumber(scene, how.partition);
    if (how.order == TimelineOrder::kShard) return rows;
    if (how.order != TimelineOrder::kSlowest) return underHeadlines(scene, how, rows);
    std::vector<double> slowness;
    for (const TimelineLane& lane : scene.lanes())
        slowness.push_back(slowestLatelyMs(lane));
    std::stable_sort(rows.begin(), rows.end(), [&](const TimelineRow& a, const TimelineRow& b) {
        return slowness[*a.lane] > slowness[*b.lane];
    });
    return rows;
}

std::vector<FoldedPixel> foldedPixels(const TimelineScene& scene, const TimelineRow& headline,
                                      const TimelineCoordinates& time)
{
    const auto at = [&time](double x) {
        return static_cast<std::size_t>(std::clamp(x, 0.0, time.width()));
    };
    std::vector<FoldedPixel> pixels(at(time.width()) + 1);
    std::vector<TimelineBox> boxes;
    for (const std::size_t index : headline.members) {
        const TimelineLane& lane = scene.lanes()[index];
        boxes.clear();
        visibleBoxes(lane, time, boxes);
        for (const TimelineBox& box : boxes) {
            FoldedPixel& pixel = pixels[at(box.x0)];
            pixel.saves = true;
            pixel.full = pixel.full || box.full;
        }
        for (const RecoverySnapshot& one : lane.recoveries) {
            const double from = time.toX(static_cast<double>(one.wallMs - one.totalMs));
            const double to = time.toX(static_cast<double>(one.wallMs));
            if (to < 0 || from > time.width() || one.cause == RestoreCause::kMove) continue;
            for (std::size_t x = at(from), last = at(to); x <= last; ++x)
                pixels[x].recovers = true;
        }
    }
    return pixels;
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
    std::vector<std::size_t> lanes;
    for (std::size_t row = area.firstRow; row <= area.lastRow && row < rows.size(); ++row) {
        if (rows[row].lane) lanes.push_back(*rows[row].lane);
        if (rows[row].folded) std::ranges::copy(rows[row].members, std::back_inserter(lanes));
    }
    for (const std::size_t index : lanes) {
        const TimelineLane& lane = scene.lanes()[index];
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
