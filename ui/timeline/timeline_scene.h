#pragma once
// What the timeline shows, as plain values: a lane per shard with its checkpoint bars, interval
// steps, moves and recoveries, and marks that concern every lane (a node lost, a new term). Fed
// from the console's history and bounded; it has no widget, clock or colour. Times are wall
// milliseconds.
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/snapshot_history.h"
#include "ui/timeline/timeline_coordinates.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace foreshard::ui {

inline double barStartMs(const CheckpointInfo& bar) { return static_cast<double>(bar.wallMs); }
inline double barSnapshotEndMs(const CheckpointInfo& bar)
{
    return barStartMs(bar) + static_cast<double>(bar.snapshotMicros) / 1000.0;
}
inline double barEndMs(const CheckpointInfo& bar)
{
    return barSnapshotEndMs(bar) + static_cast<double>(bar.storeMicros) / 1000.0;
}

struct IntervalStep {
    double timeMs = 0;
    std::uint32_t intervalMs = 0;
    std::optional<LoadClass> loadClass = {};  // nothing: nobody told
};

struct TimelineLane {
    ShardId shard;
    NodeId node;
    std::uint32_t stage = 0;
    LoadClass loadClass = LoadClass::kLow;
    std::optional<ShardState> state;           // nothing: there is no such shard at that moment
    std::uint32_t intervalMs = 0;              // in force now
    Ppm predicted = 0;
    std::uint64_t bufferedRecords = 0;         // that a failure would replay now
    std::vector<CheckpointInfo> bars;          // by time
    std::vector<IntervalStep> steps;           // by time; only changes, of interval or class
    std::vector<MoveSnapshot> moves;           // by start; a plan appears once, in its newest phase
    std::vector<RecoverySnapshot> recoveries;  // wallMs is when the shard was live again
    double longestBarMs = 0;  // bound for the hit test and the left edge of the view
};

enum class TimelineMarkKind : std::uint8_t {
    kNodeLost,
    kTermChange
};
struct TimelineMark {
    TimelineMarkKind kind = TimelineMarkKind::kNodeLost;
    double timeMs = 0;
    std::uint64_t number = 0;  // the node, or the new term
};

// What is drawn for one or more bars that fall on the same pixel.
struct TimelineBox {
    double x0 = 0;
    double xMid = 0;  // end of the snapshot phase; x0 when the box stands for several bars
    double x1 = 0;
    bool full = false;  // one of them is full
    std::uint32_t bars = 0;
    CheckpointId first;
};

class TimelineScene {
public:
    static constexpr std::size_t kBarsMax = 50'000;
    static constexpr std::size_t kMarksMax = 500;
    static constexpr std::size_t kMovesPerLaneMax = 200;

    // Takes what is new in `history` since the last call, and the present state from `snapshot`. A
    // history that was cleared (another engine) clears the scene. Checkpoints after `untilMs` are
    // skipped, so that they cannot displace those of a past range.
    void observe(const SnapshotHistory& history, const ClusterSnapshot& snapshot,
                 WallMillis untilMs = INT64_MAX);
    // Adds each shard's newest checkpoint and the savepoints, which may predate the history.
    void addRetained(const ClusterSnapshot& newest);
    // One checkpoint; a repeated one is ignored.
    void addCheckpoint(const CheckpointInfo& info);

    const std::vector<TimelineLane>& lanes() const { return lanes_; }  // by shard id
    const std::vector<TimelineMark>& marks() const { return marks_; }  // by time
    std::size_t barCount() const { return barCount_; }
    bool empty() const { return lanes_.empty(); }
    double firstMs() const { return firstMs_; }  // 0 when nothing was seen
    double lastMs() const { return lastMs_; }
    // Position in lanes(), or nothing.
    std::optional<std::size_t> laneOf(ShardId shard) const;

private:
    TimelineLane& lane(ShardId shard);
    void observeShards(const SnapshotHistory& history, const ClusterSnapshot& snapshot);
    void observeNodes(const SnapshotHistory& history, const ClusterSnapshot& snapshot);
    void observeLog(const SnapshotHistory& history);
    void observeMoves(const SnapshotHistory& history);
    void observeRecoveries(const SnapshotHistory& history, const ClusterSnapshot& snapshot);
    void addMark(TimelineMark mark);
    void addStep(TimelineLane& own, const IntervalStep& step);
    void dropOldest();
    void touch(double timeMs);

    std::vector<TimelineLane> lanes_;
    std::vector<TimelineMark> marks_;
    std::map<NodeId, NodeState> nodes_;
    std::uint64_t generation_ = 0;
    std::uint64_t term_ = 0;
    LogIndex logIndex_ = 0;
    std::uint64_t recoveriesRead_ = 0;  // including those that the history has dropped
    std::uint64_t checkpointsRead_ = 0;
    WallMillis samplesUntilMs_ = 0;
    std::size_t barCount_ = 0;
    double firstMs_ = 0;
    double lastMs_ = 0;
};

// Level of detail: bars wider than two pixels are drawn as they are, all others are merged so that
// one lane never gives more than one narrow box per pixel. Appends to `boxes`.
void visibleBoxes(const TimelineLane& lane, const TimelineCoordinates& time,
                  std::vector<TimelineBox>& boxes);

std::size_t barsWithin(const TimelineLane& lane, const TimelineCoordinates& time);
// How many checkpoints the engine took in that time, whether or not they are loaded.
std::uint64_t checkpointsTaken(const SnapshotHistory& history, const TimelineCoordinates& time);
// The newest bar of an idle shard, if it lies before the visible time; otherwise null.
const CheckpointInfo* barBeforeView(const TimelineLane& lane, const TimelineCoordinates& time);

// The bar nearest to `x` and at most `reachPixels` away; null when there is none.
const CheckpointInfo* barAt(const TimelineLane& lane, const TimelineCoordinates& time, double x,
                            double reachPixels);
// The bar `steps` after (before, when negative) the one named; the ends hold. Each deployment
// uses the same ids again, so `fromMs` gives the bar's time unless it is 0.
const CheckpointInfo* neighbour(const TimelineLane& lane, CheckpointId from, int steps,
                                WallMillis fromMs = 0);

}  // namespace foreshard::ui
