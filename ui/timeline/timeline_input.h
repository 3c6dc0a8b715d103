#pragma once
// Turns pointer and key events into changes of a TimelineWidget.
// Ctrl+wheel zooms at the pointer, wheel scrolls lanes, Shift+wheel and drag pan, Shift+drag marks
// an area; W S zoom, A D pan, F fits (the marked area, if there is one), Esc unmarks it, comma and
// dot step through a lane's checkpoints, Space pauses, L goes live, Left and Right fold and unfold.
#include "ui/timeline/timeline_widget.h"

namespace foreshard::ui {

class TimelineInput final : public QObject {
    Q_OBJECT
public:
    // `time` and `state` belong to the widget, which owns this object.
    TimelineInput(TimelineWidget& widget, TimelineCoordinates& time, TimelineState& state);

protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

private:
    // These four return whether they have handled the event.
    bool keyboardEvent(const QEvent* event);
    bool pointerEvent(const QEvent* event);
    bool wheel(const QWheelEvent* event);
    bool pressKey(int key);

    void press(const QMouseEvent* event);
    void move(const QMouseEvent* event);
    void release(const QMouseEvent* event);
    std::optional<std::size_t> rowAt(QPointF at) const;
    const TimelineLane* laneAt(QPointF at) const;
    const CheckpointInfo* checkpointAt(QPointF at) const;
    void markTo(QPointF at);
    void choose(QPointF at);
    void zoom(double factor);  // at the cursor when it is inside, else at the middle
    void pan(double pixels);
    void stepLane(int lanes);
    void stepCheckpoint(int steps);
    void showTip(const QPoint& at, const QPoint& globalAt);

    TimelineWidget& widget_;
    const TimelineScene& scene_;
    TimelineCoordinates& time_;
    TimelineState& state_;
    QPointF pressedAt_;
    QPointF draggedFrom_;
    bool pressed_ = false;
    bool dragging_ = false;
    bool marking_ = false;
};

}  // namespace foreshard::ui
