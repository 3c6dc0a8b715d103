#pragma once
// Draws a LeaderTimeline: a lane per member, filled while that member leads, and a lane of commits.
#include "ui/cluster/leader_timeline.h"
#include "ui/theme/theme.h"

#include <QWidget>

#include <map>

namespace foreshard::ui {

class TermStrip final : public QWidget {
    Q_OBJECT
public:
    explicit TermStrip(const Theme& theme, QWidget* parent = nullptr);
    // `shown` names the members, and the moment that is marked if it lies inside the range.
    void setTimeline(LeaderTimeline timeline, const ClusterSnapshot& shown);
    const LeaderTimeline& timeline() const { return timeline_; }

protected:
    void paintEvent(QPaintEvent* event) override;
    bool event(QEvent* event) override;

private:
    double xOf(WallMillis wallMs) const;
    QRectF laneRect(std::ptrdiff_t lane) const;
    QRectF termRect(const TermSpan& term) const;
    void paintFrame(QPainter& painter) const;

    const Theme& theme_;
    LeaderTimeline timeline_;
    std::map<std::optional<std::uint32_t>, QString> lanes_;
    int labelWidth_ = 0;
    WallMillis shownMs_ = 0;
};

}  // namespace foreshard::ui
