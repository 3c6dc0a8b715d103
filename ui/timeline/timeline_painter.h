#pragma once
// Draws a timeline: a ruler, a lane per shard, the marks across all lanes. Knows colours and
// geometry, nothing of events or widgets; the cost grows with pixels, not with checkpoints.
#include "engine/common/model/status/engine_sight.h"
#include "ui/theme/theme.h"
#include "ui/timeline/mark_row.h"
#include "ui/timeline/timeline_coordinates.h"
#include "ui/timeline/timeline_rows.h"
#include "ui/timeline/timeline_scene.h"
#include "ui/widgets/time_axis.h"

#include <QFont>
#include <QRectF>
#include <QSize>

#include <memory>
#include <optional>
#include <vector>

class QPainter;

namespace foreshard::ui {

namespace timeline_size {
inline constexpr int kNameColumns = 230;  // the columns up to the interval
inline constexpr int kFigure = 62;        // the forecast and the replay each
inline constexpr int kLabels = kNameColumns + 2 * kFigure;
inline constexpr int kTimes = 26;
inline constexpr int kRuler = kTimes + PlacedMark::kLines * MarkRow::kLineHeight + 2;
inline constexpr int kLaneMin = 26;
inline constexpr int kLaneMax = 44;
}  // namespace timeline_size

// What the widget knows besides scene and time.
struct TimelineState {
    QSize size;  // of the whole viewport
    std::vector<TimelineRow> rows;
    std::optional<TimelineArea> area;  // marked by hand
    int laneHeight = timeline_size::kLaneMin;
    int scrollY = 0;  // pixels of lanes above the ruler's lower edge
    std::optional<ShardId> lane;
    CheckpointId selected;
    WallMillis selectedMs = 0;
    std::optional<double> cursorX;  // from the left edge of the strip
    bool live = true;
    double shownMs = 0;  // the past moment that all views show; 0: none
    EngineSight sight = EngineSight::kLive;
    bool focused = false;
    bool followsRange = true;  // false after a zoom or pan of this page alone
    TimelineArrangement arrangement;
    std::vector<ClusterMark> marks;
    std::vector<Outage> outages;
    // Decides which checkpoints are restorable; never null.
    std::shared_ptr<const ClusterSnapshot> newest = std::make_shared<ClusterSnapshot>();
};

class TimelinePainter {
public:
    TimelinePainter(const Theme& theme, const TimelineScene& scene, const TimelineCoordinates& time,
                    const TimelineState& state);

    void paint(QPainter& painter);

private:
    QRectF strip() const;  // right of the labels, below the ruler
    double rowTop(std::size_t row) const;
    void paintLanes(QPainter& painter);
    void paintLane(QPainter& painter, const TimelineLane& lane, const QRectF& row);
    void paintHeadline(QPainter& painter, const TimelineRow& head, const QRectF& row);
    void paintArea(QPainter& painter);
    void paintLabel(QPainter& painter, const TimelineLane& lane, const QRectF& box);
    void paintSteps(QPainter& painter, const TimelineLane& lane, const QRectF& box);
    void paintBars(QPainter& painter, const TimelineLane& lane, const QRectF& box);
    void paintRestorable(QPainter& painter, const TimelineLane& lane, const QRectF& box);
    void paintSavepoints(QPainter& painter, const TimelineLane& lane, const QRectF& box);
    void paintIdleNote(QPainter& painter, const TimelineLane& lane, const QRectF& box);
    void paintSelection(QPainter& painter, const TimelineLane& lane, const QRectF& box);
    bool coversMark(const TimelineLane& lane, const QRectF& label) const;
    void paintRecoveries(QPainter& painter, const TimelineLane& lane, const QRectF& box);
    void paintMoves(QPainter& painter, const TimelineLane& lane, const QRectF& box);
    void paintGrid(QPainter& painter);
    void paintMarks(QPainter& painter);
    void paintRuler(QPainter& painter);
    QRectF cursorFlag() const;  // where its time is written; empty without a cursor
    void paintCursor(QPainter& painter);

    const Theme& theme_;
    const Tokens& tokens_;
    const TimelineScene& scene_;
    const TimelineCoordinates& time_;
    const TimelineState& state_;
    QFont labelFont_;
    QFont monoFont_;
    QStringList stages_;
    std::vector<TimeTick> ticks_;
    std::vector<TimelineBox> boxes_;  // kept between lanes to save allocations
};

}  // namespace foreshard::ui
