#pragma once
// Which lane of the timeline stands on which row: by number, under the headlines of their nodes
// or stages, or the shards with the slowest checkpoints first. Pure.
#include "ui/timeline/timeline_scene.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace foreshard::ui {

enum class TimelineOrder : std::uint8_t {
    kShard,
    kNode,
    kSlowest,
    kStage
};

struct TimelineRow {
    std::uint32_t group = 0;                // on a headline: the node or the stage
    std::optional<std::size_t> lane = {};   // its place in the scene; nothing: a headline
    std::vector<std::size_t> members = {};  // on a headline: its lanes
    bool folded = false;                    // on a headline: they are drawn within it
};

struct TimelineArrangement {
    // With more lanes, only the last group begins unfolded.
    static constexpr std::size_t kLanesUnfolded = 16;

    TimelineOrder order = TimelineOrder::kShard;
    std::uint32_t partition = kNoPartition;   // the only one that is shown
    std::map<std::uint32_t, bool> folded = {};  // by group, as the user has chosen
};

std::vector<TimelineRow> timelineRows(const TimelineScene& scene, const TimelineArrangement& how);

// What any lane of a folded group has at one pixel of the strip.
struct FoldedPixel {
    bool saves = false;
    bool full = false;
    bool recovers = false;
};
std::vector<FoldedPixel> foldedPixels(const TimelineScene& scene, const TimelineRow& headline,
                                      const TimelineCoordinates& time);

std::optional<std::size_t> rowOf(const TimelineScene& scene, const std::vector<TimelineRow>& rows,
                                 ShardId shard);

// What one of a shard's last checkpoints took at most, snapshot and store together.
double slowestLatelyMs(const TimelineLane& lane);

// A stretch of time on some rows, and what the checkpoints in it come to.
struct TimelineArea {
    double fromMs = 0;
    double toMs = 0;
    std::size_t firstRow = 0;
    std::size_t lastRow = 0;
};
struct AreaSummary {
    std::size_t shards = 0;
    std::size_t checkpoints = 0;
    std::size_t full = 0;
    std::uint64_t bytes = 0;
    std::uint64_t keys = 0;
    // Of snapshot and store together.
    double p50Ms = 0;
    double p95Ms = 0;
    double mostMs = 0;
    ShardId slowest;  // had the one that took longest
};
AreaSummary summaryOf(const TimelineScene& scene, const std::vector<TimelineRow>& rows,
                      const TimelineArea& area);

}  // namespace foreshard::ui
