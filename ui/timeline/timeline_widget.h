#pragma once
// The timeline as a widget: a TimelineScene with a TimelinePainter and a TimelineInput. Says
// what was chosen and when the person left the newest moment; decides nothing about the engine.
#include "ui/theme/theme.h"
#include "ui/timeline/timeline_coordinates.h"
#include "ui/timeline/timeline_painter.h"
#include "ui/timeline/timeline_scene.h"

#include <QAbstractScrollArea>

#include <optional>
#include <vector>

namespace foreshard::ui {

class TimelineWidget final : public QAbstractScrollArea {
    Q_OBJECT
public:
    explicit TimelineWidget(const Theme& theme, QWidget* parent = nullptr);

    // Takes what is new. `range` is the shared time range; without one, everything is shown.
    void observe(const SnapshotHistory& history, const ClusterSnapshot& snapshot,
                 std::optional<WallRange> range = {});
    // Decides which checkpoints are restorable, also while the picture is paused.
    void setNewest(std::shared_ptr<const ClusterSnapshot> newest);
    // For another time range: the next observe() reads the whole history again.
    void restart();
    void setLive(bool live);
    // The past moment that all views show, or nothing; it comes into sight.
    void setShownMoment(std::optional<WallMillis> at);
    bool live() const { return state_.live; }
    // What the snapshots are pictures of; shown with the next one observed.
    void setSight(EngineSight sight) { state_.sight = sight; }
    // The lane is highlighted and scrolled into view; the chosen checkpoint of another lane goes.
    void selectLane(std::optional<ShardId> shard);
    void selectCheckpoint(const CheckpointInfo& info);
    const CheckpointInfo* selected() const;
    // The marked area, or the whole time range.
    void fit();
    void unmark();
    void setOrder(TimelineOrder order);
    TimelineOrder order() const { return state_.arrangement.order; }
    // Shown with the next snapshot observed. kNoPartition: all.
    void setPartition(std::uint32_t partition);
    MarkRow& markRow() const { return *markRow_; }
    const std::vector<TimelineRow>& rows() const { return state_.rows; }
    // Marked by hand; nothing when no area is.
    std::optional<AreaSummary> areaSummary() const;
    const std::optional<TimelineArea>& area() const { return state_.area; }

    const TimelineScene& scene() const { return scene_; }
    const TimelineCoordinates& time() const { return time_; }
    int laneHeight() const { return state_.laneHeight; }

Q_SIGNALS:
    void laneChosen(foreshard::ShardId shard);
    void checkpointChosen();  // selected() may be null
    void areaMarked();        // or unmarked
    void leftLive();          // a pan, a zoom or Space: the picture should stand still
    void liveWanted();

protected:
    void paintEvent(QPaintEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;

private:
    void arrange();
    void followRange();
    void updateScrollBar();

    const Theme& theme_;
    TimelineScene scene_;
    TimelineCoordinates time_;
    TimelineState state_;
    MarkRow* markRow_;
    std::size_t arrangedLanes_ = 0;
    std::optional<WallRange> range_;
    double arrangedMs_ = 0;  // the newest moment then
    double describedMs_ = 0;
    std::unique_ptr<QObject> input_;
};

}  // namespace foreshard::ui
