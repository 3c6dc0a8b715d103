#pragma once
// The one line of time under every view: the rate of records, and what has happened as marks. A
// press or the arrows go back to a moment, and all views with it; its right end is live.
#include "ui/bridge/engine_bridge.h"
#include "ui/bridge/happenings.h"
#include "ui/theme/theme.h"

#include <QWidget>

#include <vector>

namespace foreshard::ui {

class TimeStrip final : public QWidget {
    Q_OBJECT

public:
    TimeStrip(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

    // Call a few times a second.
    void refresh();
    // What somebody has written down, drawn as marks.
    void setNotes(std::vector<Note> notes);
    // What is drawn: from the oldest moment remembered to the newest.
    WallMillis fromMs() const { return fromMs_; }
    WallMillis toMs() const { return toMs_; }
    const std::vector<Happening>& marks() const { return marks_; }
    double xOf(WallMillis at) const;
    WallMillis timeAt(double x) const;

    QSize sizeHint() const override { return {400, 52}; }

protected:
    void paintEvent(QPaintEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;
    bool event(QEvent* event) override;

private:
    void scrubTo(double x);
    void stepBy(WallMillis ms);
    void stepToMark(bool later);
    void toOldest();
    WallMillis shownMs() const;
    void paintRate(QPainter& painter, const QRectF& box) const;
    void paintMarks(QPainter& painter, const QRectF& box) const;
    void paintTimes(QPainter& painter, const QRectF& box) const;
    const Happening* markAt(double x) const;

    EngineBridge& bridge_;
    const Theme& theme_;
    std::vector<Note> notes_;
    std::vector<Happening> marks_;
    WallMillis fromMs_ = 0;
    WallMillis toMs_ = 0;
};

}  // namespace foreshard::ui
