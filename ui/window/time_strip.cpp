#include "ui/window/time_strip.h"

#include "ui/models/event_feed_model.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/time_picker.h"

#include <QHelpEvent>
#include <QKeyEvent>
#include <QMouseEvent>
#include <QPainter>
#include <QPainterPath>
#include <QToolTip>

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

namespace foreshard::ui {
namespace {

constexpr int kPickerWidth = 176;
constexpr double kReach = 5;
constexpr int kTimesHeight = 16;
constexpr int kMarksHeight = 14;
constexpr double kGlyphWidth = 14;
constexpr std::array kWeightiestFirst = {
    HappeningKind::kNote, HappeningKind::kFailure, HappeningKind::kDeployment,
    HappeningKind::kElection, HappeningKind::kPlan, HappeningKind::kSavepoint,
    HappeningKind::kAlert};

QColor inkOf(HappeningKind kind, const Tokens& t)
{
    switch (kind) {
        case HappeningKind::kAlert:
            return t.text;
        case HappeningKind::kDeployment:
        case HappeningKind::kPlan:
            return t.accent;
        case HappeningKind::kFailure:
            return t.failed;
        case HappeningKind::kElection:
        case HappeningKind::kNote:
        case HappeningKind::kSavepoint:
            return t.textSoft;
    }
    return t.textSoft;
}

// The highest load on each pixel, as (x, load), in one piece between each two outages.
std::vector<QPolygonF> loadPieces(const SnapshotHistory& history, const TimeScale& scale)
{
    std::vector<QPolygonF> pieces;
    const auto& samples = history.cluster();
    auto one = std::ranges::upper_bound(samples, scale.past.fromMs, {}, &ClusterSample::wallMs);
    if (one != samples.begin()) --one;
    for (WallMillis beforeMs = 0; one != samples.end() && beforeMs < scale.past.toMs; ++one) {
        if (pieces.empty() || crossesOutage(history.outages(), beforeMs, one->wallMs))
            pieces.emplace_back();
        beforeMs = one->wallMs;
        QPolygonF& piece = pieces.back();
        const double x =
            std::round(scale.xOf(std::clamp(one->wallMs, scale.past.fromMs, scale.past.toMs)));
        if (piece.isEmpty() || piece.back().x() != x) piece.append({x, 0});
        piece.back().setY(std::max<double>(piece.back().y(), one->load));
    }
    return pieces;
}

// Ignores the highest samples: the burst after a stall must not flatten everything else.
double stripTop(const std::vector<QPolygonF>& pieces, const FutureCurve& future)
{
    std::vector<double> loads{1};
    for (const QPolygonF& piece : pieces)
        for (const QPointF& point : piece)
            loads.push_back(point.y());
    const auto nearTop = loads.begin() + std::ssize(loads) * 98 / 100;
    std::nth_element(loads.begin(), nearTop, loads.end());
    double top = std::max(1.0, *nearTop);
    for (const FuturePoint& point : future)
        top = std::max<double>(top, point.p50);
    return 1.2 * top;
}

}  // namespace

TimeStrip::TimeStrip(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent), bridge_(bridge), theme_(theme), picker_(new TimePicker(bridge, theme, this))
{
    picker_->setGeometry(space::kInCard, space::kUnit + 2, kPickerWidth,
                         sizeHint().height() - space::kInCard);
    setFocusPolicy(Qt::StrongFocus);
    setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Fixed);
    setAccessibleName(tr("Time"));
    setToolTip(tr("Click or drag to show the past or the forecast"));
    connect(&theme_, &Theme::changed, this, qOverload<>(&QWidget::update));
    connect(&bridge_, &EngineBridge::pausedChanged, this, &TimeStrip::refresh);
    connect(&bridge_.time(), &TimeRange::changed, this, &TimeStrip::refresh);
}

void TimeStrip::setNotes(std::vector<Note> notes)
{
    notes_ = std::move(notes);
    refresh();
}

WallMillis TimeStrip::shownMs() const
{
    return bridge_.snapshot() ? bridge_.snapshot()->wallMs : past_.toMs;
}

void TimeStrip::refresh()
{
    picker_->refresh();
    if (bridge_.history().cluster().empty() || !bridge_.snapshot()) return;
    const ClusterSnapshot& newest = *bridge_.newest();
    // A range that stands still is extended to the present, to offer the way back.
    past_ = bridge_.time().visible();
    reachesNow_ =
        !bridge_.time().isAbsolute() && newest.wallMs - past_.toMs <= SnapshotHistory::kRecentMs;
    if (reachesNow_) past_.toMs = newest.wallMs;
    aheadMs_ = reachesNow_ ? forecastAheadMs(bridge_) : 0;
    // A forecast of seconds sets intervals, and gives an operator no time to act.
    if (aheadMs_ <= kHorizonMs.back() && !bridge_.showsFuture()) aheadMs_ = 0;
    future_ = aheadMs_ > 0 ? clusterFuture(newest) : FutureCurve{};
    actions_ = aheadMs_ > 0 ? plannedActions(newest) : std::vector<FutureAction>{};
    marks_ = happeningsOf(bridge_.history(), newest, notes_);
    std::erase_if(marks_, [this](const Happening& one) {
        return one.wallMs < past_.fromMs || (!reachesNow_ && one.wallMs > past_.toMs);
    });
    const QString time = momentText(shownMs(), newest.wallMs);
    setAccessibleDescription(bridge_.rewound()       ? tr("State as of %1 UTC").arg(time)
                             : bridge_.showsFuture() ? tr("Forecast for %1 UTC").arg(time)
                             : bridge_.paused()      ? tr("Paused at %1 UTC").arg(time)
                                                     : tr("Live"));
    update();
}

TimeScale TimeStrip::scale() const
{
    const int left = picker_->geometry().right() + space::kAroundPanel;
    return {past_, aheadMs_,
            QRectF(rect()).adjusted(left, 2 + kMarksHeight, -space::kAroundPanel, -kTimesHeight)};
}

const Happening* TimeStrip::markAt(double x) const
{
    // The one whose glyph is seen goes before a nearer one.
    const auto rank = [this, x](const Happening& mark) {
        return std::pair(std::find(kWeightiestFirst.begin(), kWeightiestFirst.end(), mark.kind),
                         std::abs(xOf(mark.wallMs) - x));
    };
    const Happening* best = nullptr;
    for (const Happening& mark : marks_) {
        // The line moves while the pointer is on its way, and failures are what is looked for.
        const double reach = mark.kind == HappeningKind::kFailure ? 2 * kReach : kReach;
        if (rank(mark).second <= reach && (best == nullptr || rank(mark) < rank(*best)))
            best = &mark;
    }
    return best;
}

void TimeStrip::scrubTo(double x)
{
    if (past_.toMs == 0) return;
    if (reachesNow_ && x >= xOf(past_.toMs) - kReach) {
        if (aheadMs_ == 0 || x <= xOf(past_.toMs) + kReach) return bridge_.setPaused(false);
        // The strip may be a few snapshots behind.
        return bridge_.time().showFuture(bridge_.newest()->wallMs + scale().timeAt(x) - past_.toMs);
    }
    bridge_.rewind(scale().timeAt(x));
}

void TimeStrip::stepBy(int steps)
{
    constexpr WallMillis kPastSteps = 300;
    constexpr WallMillis kFutureSteps = 48;
    if (past_.toMs == 0) return;
    const auto stepped = [&](WallMillis stepMs) {
        return shownMs() + steps * std::max<WallMillis>(1000, stepMs);
    };
    if (bridge_.showsFuture() || (steps > 0 && !bridge_.paused())) {
        const WallMillis aheadMs = reachesNow_ ? forecastAheadMs(bridge_) : 0;
        return aheadMs > 0 ? bridge_.time().showFuture(stepped(aheadMs / kFutureSteps))
                           : bridge_.setPaused(false);
    }
    bridge_.rewind(std::max(past_.fromMs, stepped(past_.lengthMs() / kPastSteps)));
}

void TimeStrip::stepToMark(bool later)
{
    const WallMillis now = shownMs();
    const Happening* next = nullptr;
    for (const Happening& mark : marks_) {
        if (later && mark.wallMs > now) {
            next = &mark;
            break;
        }
        if (!later && mark.wallMs < now) next = &mark;
    }
    if (next != nullptr) bridge_.rewind(next->wallMs);
}

void TimeStrip::toOldest()
{
    const auto& known = bridge_.history().cluster();
    if (!known.empty()) bridge_.rewind(std::max(past_.fromMs, known.front().wallMs));
}

void TimeStrip::mousePressEvent(QMouseEvent* event)
{
    if (event->button() != Qt::LeftButton) return;
    const double x = event->position().x();
    if (x <= picker_->geometry().right()) return;
    const Happening* mark = markAt(x);
    if (mark == nullptr || x >= xOf(past_.toMs) - kReach) return scrubTo(x);
    bridge_.rewind(std::max(mark->wallMs, mark->target.atMs));
}

void TimeStrip::mouseMoveEvent(QMouseEvent* event)
{
    if (!event->buttons().testFlag(Qt::LeftButton)) return;
    // A hand that trembles on the mark it has pressed stays there.
    const Happening* mark = markAt(event->position().x());
    if (mark == nullptr || shownMs() != std::max(mark->wallMs, mark->target.atMs))
        scrubTo(event->position().x());
}

void TimeStrip::keyPressEvent(QKeyEvent* event)
{
    const bool far = event->modifiers().testFlag(Qt::ShiftModifier);
    switch (event->key()) {
        case Qt::Key_Left:
            return stepBy(far ? -10 : -1);
        case Qt::Key_Right:
            return stepBy(far ? 10 : 1);
        case Qt::Key_Home:
            return toOldest();
        case Qt::Key_End:
        case Qt::Key_L:
        case Qt::Key_Escape:
            return bridge_.setPaused(false);
        case Qt::Key_Comma:
            return stepToMark(false);
        case Qt::Key_Period:
            return stepToMark(true);
        default:
            QWidget::keyPressEvent(event);
    }
}

bool TimeStrip::event(QEvent* event)
{
    if (event->type() != QEvent::ToolTip || past_.toMs == 0) return QWidget::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    if (help->pos().x() > picker_->geometry().right())
        QToolTip::showText(help->globalPos(), tipCell(tipAt(help->pos().x())), this);
    return true;
}

QString TimeStrip::tipAt(double x) const
{
    const auto tip = [this](WallMillis at, const QString& text) {
        return tr("%1 UTC: %2").arg(momentText(at, bridge_.newest()->wallMs), text);
    };
    if (const Happening* mark = markAt(x)) return tip(mark->wallMs, mark->text);
    if (const FutureAction* action = actionNear(scale(), actions_, x))
        return tip(action->wallMs, action->text);
    const WallMillis at = scale().timeAt(x);
    if (at > past_.toMs)
        return tip(at, tr("forecast load %1").arg(nodeLoadText(futureAt(future_, at).p50)));
    if (const Outage* outage = outageAt(bridge_.history().outages(), at))
        return tip(at, outageText(*outage));
    const auto& samples = bridge_.history().cluster();
    const auto after = std::ranges::upper_bound(samples, at, {}, &ClusterSample::wallMs);
    if (after == samples.begin()) return tip(at, tr("no history"));
    const ClusterSample& sample = *std::prev(after);
    return tip(
        sample.wallMs,
        tr("load %1, %2").arg(nodeLoadText(sample.load), formatRate(sample.recordsPerSecond)));
}

void TimeStrip::paintEvent(QPaintEvent*)
{
    QPainter painter(this);
    const Tokens& t = theme_.tokens();
    painter.fillRect(rect(), t.surface1);
    painter.fillRect(QRect(0, 0, width(), 1), t.line);
    if (past_.toMs == 0) return;
    const TimeScale axis = scale();
    const QRectF box = axis.plot.adjusted(0, -kMarksHeight, 0, 0);
    if (aheadMs_ > 0)
        paintFutureZone(painter, theme_, axis.futureZone().adjusted(0, -kMarksHeight, 0, 0));
    paintLoad(painter);
    paintMarks(painter, box);
    paintOutages(painter, theme_, axis.pastZone(), past_, bridge_.history().outages());
    paintPlannedActions(painter, theme_, axis, actions_);
    if (aheadMs_ > 0 && actions_.empty()) {
        painter.setPen(t.predicted);
        painter.drawText(box, Qt::AlignRight | Qt::AlignTop, tr("Load forecast") + u' ');
    }
    const bool live = reachesNow_ && bridge_.newestSight() == EngineSight::kLive
                      && bridge_.linkState() == LinkState::kConnected;
    paintTimeLabels(painter, theme_, axis,
                    live ? tr("now") : momentText(past_.toMs, bridge_.newest()->wallMs));
    const WallMillis at = bridge_.showsFuture() ? past_.toMs + shownMs() - bridge_.newest()->wallMs
                                                : std::min(shownMs(), past_.toMs);
    painter.fillRect(QRectF(std::round(axis.xOf(at)) - 1, box.top(), 2, box.height()),
                     bridge_.showsFuture() ? t.predicted : t.accent);
    if (!hasFocus()) return;
    painter.setPen(QPen(t.accent, space::kFocusRing));
    painter.drawRect(QRectF(rect()).adjusted(1, 1, -1, -1));
}

void TimeStrip::paintLoad(QPainter& painter) const
{
    const TimeScale axis = scale();
    std::vector<QPolygonF> pieces = loadPieces(bridge_.history(), axis);
    const double top = stripTop(pieces, future_);
    const double bottom = axis.plot.bottom();
    QColor fill = theme_.tokens().textFaint;
    fill.setAlphaF(0.20F);
    for (QPolygonF& line : pieces) {
        for (QPointF& point : line)
            point.setY(bottom - std::min(1.0, point.y() / top) * axis.plot.height());
        QPolygonF area = line;
        area << QPointF(line.back().x(), bottom) << QPointF(line.front().x(), bottom);
        painter.setPen(Qt::NoPen);
        painter.setBrush(fill);
        painter.drawPolygon(area);
        painter.setBrush(Qt::NoBrush);
        painter.setPen(QPen(theme_.tokens().textSoft, 1));
        painter.drawPolyline(line);
    }
    paintFutureCurve(painter, theme_, axis, future_, top);
}

void TimeStrip::paintMarks(QPainter& painter, const QRectF& box) const
{
    const Tokens& t = theme_.tokens();
    painter.setFont(theme_.label());
    for (const Happening& mark : marks_) {
        QColor pale = inkOf(mark.kind, t);
        pale.setAlphaF(0.5F);
        painter.fillRect(QRectF(std::round(xOf(mark.wallMs)), box.top() + kMarksHeight, 1,
                                box.height() - kMarksHeight),
                         pale);
    }
    // Where glyphs would lie on each other, the weightiest one is seen.
    std::vector<double> taken;
    for (const HappeningKind kind : kWeightiestFirst) {
        painter.setPen(inkOf(kind, t));
        for (const Happening& mark : marks_) {
            if (mark.kind != kind) continue;
            const double x = std::round(xOf(mark.wallMs));
            const bool free = std::none_of(taken.begin(), taken.end(), [x](double other) {
                return std::abs(other - x) < kGlyphWidth;
            });
            if (!free) continue;
            painter.drawText(QRectF(x - kGlyphWidth / 2, box.top(), kGlyphWidth, kMarksHeight),
                             Qt::AlignCenter, glyphOf(kind));
            taken.push_back(x);
        }
    }
}

}  // namespace foreshard::ui
