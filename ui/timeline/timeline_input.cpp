#include "ui/timeline/timeline_input.h"

#include "ui/bridge/shard_names.h"
#include "ui/models/checkpoint_status.h"
#include "ui/theme/formatting.h"

#include <QApplication>
#include <QHelpEvent>
#include <QScrollBar>
#include <QToolTip>

#include <algorithm>
#include <cmath>

namespace foreshard::ui {
namespace {

constexpr double kZoomStep = 1.25;
constexpr double kPanShare = 0.15;  // of the strip, for one key press
constexpr double kReachPixels = 6;

double stripX(QPointF at) { return at.x() - timeline_size::kLabels; }

bool isOwnKey(int key)
{
    switch (key) {
        case Qt::Key_W:
        case Qt::Key_S:
        case Qt::Key_A:
        case Qt::Key_D:
        case Qt::Key_F:
        case Qt::Key_L:
        case Qt::Key_Space:
        case Qt::Key_Comma:
        case Qt::Key_Period:
            return true;
        default:
            return false;
    }
}

}  // namespace

TimelineInput::TimelineInput(TimelineWidget& widget, TimelineCoordinates& time,
                             TimelineState& state)
    : widget_(widget), scene_(widget.scene()), time_(time), state_(state)
{
    widget.installEventFilter(this);
    widget.viewport()->installEventFilter(this);
}

bool TimelineInput::eventFilter(QObject* watched, QEvent* event)
{
    const bool handled = watched == &widget_ ? keyboardEvent(event) : pointerEvent(event);
    if (handled) event->accept();
    return handled;
}

bool TimelineInput::keyboardEvent(const QEvent* event)
{
    const QEvent::Type type = event->type();
    if (type == QEvent::FocusIn || type == QEvent::FocusOut) widget_.viewport()->update();
    if (type != QEvent::KeyPress && type != QEvent::ShortcutOverride) return false;
    const auto* key = static_cast<const QKeyEvent*>(event);
    if (key->modifiers() != Qt::NoModifier && key->modifiers() != Qt::KeypadModifier) return false;
    // The timeline's letters take precedence over the window's shortcuts.
    return type == QEvent::KeyPress ? pressKey(key->key()) : isOwnKey(key->key());
}

bool TimelineInput::pointerEvent(const QEvent* event)
{
    switch (event->type()) {
        case QEvent::MouseButtonPress:
        case QEvent::MouseButtonDblClick:
            press(static_cast<const QMouseEvent*>(event));
            return true;
        case QEvent::MouseMove:
            move(static_cast<const QMouseEvent*>(event));
            return true;
        case QEvent::MouseButtonRelease:
            release(static_cast<const QMouseEvent*>(event));
            return true;
        case QEvent::Wheel:
            return wheel(static_cast<const QWheelEvent*>(event));
        case QEvent::ToolTip: {
            const auto* help = static_cast<const QHelpEvent*>(event);
            showTip(help->pos(), help->globalPos());
            return true;
        }
        case QEvent::Leave:
            state_.cursorX.reset();
            widget_.viewport()->update();
            return false;
        default:
            return false;
    }
}

bool TimelineInput::wheel(const QWheelEvent* event)
{
    const QPoint turned = event->angleDelta();
    const double notches = (turned.y() != 0 ? turned.y() : turned.x()) / 120.0;
    if (event->modifiers().testFlag(Qt::ControlModifier)) {
        state_.cursorX = std::max(0.0, stripX(event->position()));
        zoom(std::pow(kZoomStep, notches));
        return true;
    }
    if (!event->modifiers().testFlag(Qt::ShiftModifier) && turned.y() != 0) return false;
    pan(notches * time_.width() * kPanShare);
    return true;
}

// Many checkpoints can share a pixel; a savepoint or a restorable one is preferred among them.
const CheckpointInfo* TimelineInput::checkpointAt(QPointF at) const
{
    const TimelineLane* lane = laneAt(at);
    if (lane == nullptr || stripX(at) < 0) return nullptr;
    const CheckpointInfo* best = barAt(*lane, time_, stripX(at), kReachPixels);
    if (best == nullptr) return barBeforeView(*lane, time_);
    for (auto bar = lane->bars.rbegin(); bar != lane->bars.rend(); ++bar) {
        if (std::abs(time_.toX(barStartMs(*bar)) - stripX(at)) <= kReachPixels
            && checkpointStatus(*bar, *state_.newest) > checkpointStatus(*best, *state_.newest))
            best = &*bar;
    }
    return best;
}

std::optional<std::size_t> TimelineInput::rowAt(QPointF at) const
{
    const double y = at.y() - timeline_size::kRuler;
    if (y < 0) return std::nullopt;
    const auto row = static_cast<std::size_t>((y + state_.scrollY) / state_.laneHeight);
    return row < state_.rows.size() ? std::optional{row} : std::nullopt;
}

const TimelineLane* TimelineInput::laneAt(QPointF at) const
{
    const auto row = rowAt(at);
    const auto lane = row ? state_.rows[*row].lane : std::nullopt;
    return lane ? &scene_.lanes()[*lane] : nullptr;
}

void TimelineInput::markTo(QPointF at)
{
    const auto from = rowAt({0, std::max<double>(pressedAt_.y(), timeline_size::kRuler)});
    if (!from) return;
    const double y =
        std::clamp<double>(at.y(), timeline_size::kRuler, widget_.viewport()->height() - 1.0);
    const std::size_t to = rowAt({0, y}).value_or(state_.rows.size() - 1);
    const double startMs = time_.toTime(std::max(0.0, stripX(pressedAt_)));
    const double endMs = time_.toTime(std::clamp(stripX(at), 0.0, time_.width()));
    state_.area = TimelineArea{.fromMs = std::min(startMs, endMs),
                               .toMs = std::max(startMs, endMs),
                               .firstRow = std::min(*from, to),
                               .lastRow = std::max(*from, to)};
}

void TimelineInput::choose(QPointF at)
{
    widget_.unmark();
    widget_.markRow().clearChoice();
    if (const auto row = rowAt(at); row && !state_.rows[*row].lane) {
        state_.arrangement.folded[state_.rows[*row].group] = !state_.rows[*row].folded;
        widget_.setOrder(widget_.order());
        return;
    }
    const TimelineLane* lane = laneAt(at);
    if (lane == nullptr) return;
    const ShardId shard = lane->shard;
    if (const CheckpointInfo* bar = checkpointAt(at))
        widget_.selectCheckpoint(*bar);
    else
        widget_.selectLane(shard);
    Q_EMIT widget_.laneChosen(shard);
}

void TimelineInput::press(const QMouseEvent* event)
{
    if (event->button() != Qt::LeftButton) return;
    pressed_ = true;
    dragging_ = false;
    marking_ = event->modifiers().testFlag(Qt::ShiftModifier) && stripX(event->position()) >= 0;
    if (marking_) Q_EMIT widget_.leftLive();  // what is marked must stand still
    pressedAt_ = draggedFrom_ = event->position();
}

void TimelineInput::move(const QMouseEvent* event)
{
    const double x = stripX(event->position());
    state_.cursorX = x >= 0 ? std::optional{x} : std::nullopt;
    if (pressed_ && !dragging_) {
        const QPointF moved = event->position() - pressedAt_;
        dragging_ = moved.manhattanLength() >= QApplication::startDragDistance();
    }
    if (dragging_ && marking_) {
        markTo(event->position());
    } else if (dragging_) {
        const QPointF moved = event->position() - draggedFrom_;
        draggedFrom_ = event->position();
        widget_.verticalScrollBar()->setValue(widget_.verticalScrollBar()->value()
                                              - static_cast<int>(moved.y()));
        if (std::abs(moved.x()) >= 1) pan(moved.x());
    }
    widget_.viewport()->update();
}

void TimelineInput::release(const QMouseEvent* event)
{
    if (event->button() != Qt::LeftButton || !pressed_) return;
    pressed_ = false;
    if (!dragging_) choose(event->position());
    if (dragging_ && marking_) Q_EMIT widget_.areaMarked();
    dragging_ = false;
}

void TimelineInput::zoom(double factor)
{
    state_.followsRange = false;
    time_.zoomAt(state_.cursorX.value_or(time_.width() / 2), factor);
    widget_.markRow().arrange();
    Q_EMIT widget_.leftLive();
    widget_.viewport()->update();
}

void TimelineInput::pan(double pixels)
{
    state_.followsRange = false;
    time_.panPixels(pixels);
    widget_.markRow().arrange();
    Q_EMIT widget_.leftLive();
    widget_.viewport()->update();
}

void TimelineInput::stepLane(int lanes)
{
    const auto last = static_cast<int>(state_.rows.size()) - 1;
    int row = state_.lane
                  ? static_cast<int>(rowOf(scene_, state_.rows, *state_.lane).value_or(0)) + lanes
                  : 0;
    // Headlines are not lanes: on to the next one.
    while (row >= 0 && row <= last && !state_.rows[static_cast<std::size_t>(row)].lane)
        row += lanes;
    if (row < 0 || row > last) return;
    const ShardId shard = scene_.lanes()[*state_.rows[static_cast<std::size_t>(row)].lane].shard;
    widget_.selectLane(shard);
    Q_EMIT widget_.laneChosen(shard);
}

void TimelineInput::stepCheckpoint(int steps)
{
    if (scene_.empty()) return;
    const std::size_t row = state_.lane ? scene_.laneOf(*state_.lane).value_or(0) : 0;
    const CheckpointInfo* next =
        neighbour(scene_.lanes()[row], state_.selected, steps, state_.selectedMs);
    if (next == nullptr) return;
    const CheckpointInfo chosen = *next;
    Q_EMIT widget_.leftLive();
    widget_.selectCheckpoint(chosen);
    Q_EMIT widget_.laneChosen(chosen.shard);
}

bool TimelineInput::pressKey(int key)
{
    switch (key) {
        case Qt::Key_W:
            zoom(kZoomStep);
            return true;
        case Qt::Key_S:
            zoom(1 / kZoomStep);
            return true;
        case Qt::Key_A:
            pan(time_.width() * kPanShare);
            return true;
        case Qt::Key_D:
            pan(-time_.width() * kPanShare);
            return true;
        case Qt::Key_F:
            widget_.fit();
            return true;
        case Qt::Key_Space:
            state_.live ? Q_EMIT widget_.leftLive() : Q_EMIT widget_.liveWanted();
            return true;
        case Qt::Key_L:
            Q_EMIT widget_.liveWanted();
            return true;
        case Qt::Key_Comma:
            stepCheckpoint(-1);
            return true;
        case Qt::Key_Period:
            stepCheckpoint(1);
            return true;
        case Qt::Key_Escape:
            if (!state_.area && widget_.markRow().chosen().empty()) return false;
            widget_.markRow().clearChoice();
            widget_.unmark();
            return true;
        case Qt::Key_Left:
        case Qt::Key_Right:
            for (const TimelineRow& row : state_.rows)
                if (!row.lane) state_.arrangement.folded[row.group] = key == Qt::Key_Left;
            widget_.setOrder(widget_.order());
            return true;
        case Qt::Key_Up:
            stepLane(-1);
            return true;
        case Qt::Key_Down:
            stepLane(1);
            return true;
        default:
            return false;
    }
}

void TimelineInput::showTip(const QPoint& at, const QPoint& globalAt)
{
    const CheckpointInfo* bar = checkpointAt(at);
    if (bar == nullptr) {
        QToolTip::hideText();
        return;
    }
    const bool full = bar->kind == CheckpointKind::kFull;
    QToolTip::showText(
        globalAt,
        tr("%1, %2 checkpoint %3\n%4, %5 keys\nsnapshot %6, store %7\n%8")
                .arg(shardName(*state_.newest, bar->shard), full ? tr("full") : tr("delta"))
                .arg(bar->id.value)
                .arg(formatBytes(bar->bytes), formatCount(bar->keys),
                     formatMicros(bar->snapshotMicros), formatMicros(bar->storeMicros),
                     formatDateTime(bar->wallMs))
            + u'\n' + checkpointStatusText(checkpointStatus(*bar, *state_.newest)),
        widget_.viewport());
}

}  // namespace foreshard::ui
