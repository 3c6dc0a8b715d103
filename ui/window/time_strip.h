#pragma once
// The time strip under every page: the time picker, the job's load with marks and outages, and
// right of "now" the forecast and planned actions. A press or the arrow keys show a past or future
// moment in all pages.
#include "ui/bridge/engine_bridge.h"
#include "ui/bridge/health/happenings.h"
#include "ui/theme/theme.h"
#include "ui/widgets/time_scale.h"

#include <QWidget>

#include <vector>

namespace foreshard::ui {

class TimePicker;

class TimeStrip final : public QWidget {
    Q_OBJECT

public:
    TimeStrip(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

    // Call a few times a second.
    void refresh();
    // What somebody has written down, drawn as marks.
    void setNotes(std::vector<Note> notes);
    // The past that is drawn.
    WallMillis fromMs() const { return past_.fromMs; }
    WallMillis toMs() const { return past_.toMs; }
    const std::vector<Happening>& marks() const { return marks_; }
    double xOf(WallMillis at) const { return scale().xOf(at); }

    QSize sizeHint() const override { return {400, 56}; }

protected:
    void paintEvent(QPaintEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;
    bool event(QEvent* event) override;

private:
    void scrubTo(double x);
    TimeScale scale() const;
    void stepBy(int steps);
    QString tipAt(double x) const;
    void stepToMark(bool later);
    void toOldest();
    WallMillis shownMs() const;
    void paintLoad(QPainter& painter) const;
    void paintMarks(QPainter& painter, const QRectF& box) const;
    const Happening* markAt(double x) const;

    EngineBridge& bridge_;
    const Theme& theme_;
    std::vector<Note> notes_;
    std::vector<Happening> marks_;
    TimePicker* picker_;
    WallRange past_;
    bool reachesNow_ = true;
    WallMillis aheadMs_ = 0;
    FutureCurve future_;
    std::vector<FutureAction> actions_;
};

}  // namespace foreshard::ui
