#include "ui/window/time_strip.h"

#include "ui/models/event_feed_model.h"
#include "ui/theme/formatting.h"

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

constexpr WallMillis kShownMax = 10 * 60'000;
constexpr WallMillis kShownLeast = 60'000;
constexpr double kReach = 5;
constexpr int kTimesHeight = 14;
constexpr int kMarksHeight = 13;
constexpr double kGlyphWidth = 14;
constexpr std::array kWeightiestFirst = {HappeningKind::kNote, HappeningKind::kFailure,
                                         HappeningKind::kElection, HappeningKind::kPlan,
                                         HappeningKind::kAlert};

QColor inkOf(HappeningKind kind, const Tokens& t)
{
    switch (kind) {
        case HappeningKind::kAlert:
            return t.text;
        case HappeningKind::kPlan:
            return t.accent;
        case HappeningKind::kFailure:
            return t.failed;
        case HappeningKind::kElection:
        case HappeningKind::kNote:
            return t.textSoft;
    }
    return t.textSoft;
}

// So that about one label stands on a hundred pixels.
WallMillis labelStep(double msPerPixel)
{
    for (const WallMillis seconds : {5, 10, 15, 30, 60, 120, 300}) {
        if (static_cast<double>(seconds) * 1000 / msPerPixel >= 90) return seconds * 1000;
    }
    return 600'000;
}

}  // namespace

TimeStrip::TimeStrip(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent), bridge_(bridge), theme_(theme)
{
    setFocusPolicy(Qt::StrongFocus);
    setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Fixed);
    setAccessibleName(tr("Time"));
    setToolTip(tr("Click or drag to rewind"));
    connect(&theme_, &Theme::changed, this, qOverload<>(&QWidget::update));
    connect(&bridge_, &EngineBridge::pausedChanged, this, &TimeStrip::refresh);
}

void TimeStrip::setNotes(std::vector<Note> notes)
{
    notes_ = std::move(notes);
    refresh();
}

WallMillis TimeStrip::shownMs() const
{
    return bridge_.snapshot() ? bridge_.snapshot()->wallMs : toMs_;
}

void TimeStrip::refresh()
{
    const auto& samples = bridge_.history().cluster();
    if (samples.empty() || !bridge_.snapshot()) return;
    toMs_ = std::max(samples.back().wallMs, bridge_.newest()->wallMs);
    fromMs_ = std::min(std::max(samples.front().wallMs, toMs_ - kShownMax), toMs_ - kShownLeast);
    marks_ = happeningsOf(bridge_.history(), *bridge_.newest(), notes_);
    std::erase_if(marks_, [this](const Happening& one) { return one.wallMs < fromMs_; });
    const QString time = formatTime(shownMs()).left(8);
    setAccessibleDescription(bridge_.rewound()  ? tr("State as of %1 UTC").arg(time)
                             : bridge_.paused() ? tr("Paused at %1 UTC").arg(time)
                                                : tr("Live"));
    update();
}

double TimeStrip::xOf(WallMillis at) const
{
    const double span = std::max(1.0, static_cast<double>(toMs_ - fromMs_));
    return space::kAroundPanel
           + static_cast<double>(at - fromMs_) / span * (width() - 2.0 * space::kAroundPanel);
}

WallMillis TimeStrip::timeAt(double x) const
{
    const double room = std::max(1.0, width() - 2.0 * space::kAroundPanel);
    const double share = std::clamp((x - space::kAroundPanel) / room, 0.0, 1.0);
    return fromMs_ + std::llround(share * static_cast<double>(toMs_ - fromMs_));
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
    if (toMs_ == 0) return;
    // The last pixels are now.
    if (x >= xOf(toMs_) - kReach) return bridge_.setPaused(false);
    bridge_.rewind(timeAt(x));
}

void TimeStrip::stepBy(WallMillis ms)
{
    if (toMs_ == 0 || (ms > 0 && !bridge_.paused())) return;
    bridge_.rewind(std::max(fromMs_, shownMs() + ms));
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
    if (!known.empty()) bridge_.rewind(std::max(fromMs_, known.front().wallMs));
}

void TimeStrip::mousePressEvent(QMouseEvent* event)
{
    if (event->button() != Qt::LeftButton) return;
    const double x = event->position().x();
    const Happening* mark = markAt(x);
    if (mark == nullptr || x >= xOf(toMs_) - kReach) return scrubTo(x);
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
            return stepBy(far ? -10'000 : -1000);
        case Qt::Key_Right:
            return stepBy(far ? 10'000 : 1000);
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
    if (event->type() != QEvent::ToolTip || toMs_ == 0) return QWidget::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    const Happening* mark = markAt(help->pos().x());
    const WallMillis at = mark != nullptr ? mark->wallMs : timeAt(help->pos().x());
    const QString time = tr("%1 UTC").arg(formatTime(at).left(8));
    QToolTip::showText(help->globalPos(),
                       mark == nullptr ? time : tipCell(time + QStringLiteral("  ") + mark->text),
                       this);
    return true;
}

void TimeStrip::paintEvent(QPaintEvent*)
{
    QPainter painter(this);
    const Tokens& t = theme_.tokens();
    painter.fillRect(rect(), t.surface1);
    painter.fillRect(QRect(0, 0, width(), 1), t.line);
    if (toMs_ == 0) return;
    const QRectF box =
        QRectF(rect()).adjusted(space::kAroundPanel, 2, -space::kAroundPanel, -kTimesHeight);
    paintRate(painter, box.adjusted(0, kMarksHeight, 0, 0));
    paintTimes(painter, QRectF(box.left(), box.bottom(), box.width(), kTimesHeight));
    paintMarks(painter, box);
    const double x = std::round(xOf(shownMs()));
    if (bridge_.paused()) {
        QColor veil = t.surface0;
        veil.setAlphaF(0.55F);
        painter.fillRect(QRectF(x, box.top(), box.right() - x, box.height()), veil);
    }
    painter.fillRect(QRectF(x - 1, box.top(), 2, box.height()), t.accent);
    if (!hasFocus()) return;
    painter.setPen(QPen(t.accent, space::kFocusRing));
    painter.drawRect(QRectF(rect()).adjusted(1, 1, -1, -1));
}

// The greatest of what falls on a pixel: a short burst is seen.
void TimeStrip::paintRate(QPainter& painter, const QRectF& box) const
{
    const auto& samples = bridge_.history().cluster();
    std::vector<double> most(static_cast<std::size_t>(std::max(1.0, box.width())) + 1, -1);
    for (const ClusterSample& sample : samples) {
        if (sample.wallMs < fromMs_) continue;
        const double x = xOf(sample.wallMs) - box.left();
        const auto pixel = std::min(most.size() - 1, static_cast<std::size_t>(std::max(0.0, x)));
        most[pixel] = std::max(most[pixel], sample.recordsPerSecond);
    }
    // What waited while a machine stood still comes all at once: one such moment must not flatten
    // the others.
    std::vector<double> sorted = most;
    const auto nearTop = sorted.begin() + static_cast<std::ptrdiff_t>(sorted.size() * 98 / 100);
    std::nth_element(sorted.begin(), nearTop, sorted.end());
    const double top = std::max(1.0, 1.2 * *nearTop);
    const Tokens& t = theme_.tokens();
    QPolygonF line;
    for (std::size_t i = 0; i < most.size(); ++i) {
        if (most[i] < 0) continue;
        line << QPointF(box.left() + static_cast<double>(i),
                        box.bottom() - std::min(1.0, most[i] / top) * (box.height() - 2));
    }
    if (line.size() < 2) return;
    QPolygonF area = line;
    area << QPointF(line.back().x(), box.bottom()) << QPointF(line.front().x(), box.bottom());
    QColor fill = t.textFaint;
    fill.setAlphaF(0.20F);
    painter.setPen(Qt::NoPen);
    painter.setBrush(fill);
    painter.drawPolygon(area);
    painter.setBrush(Qt::NoBrush);
    painter.setPen(QPen(t.textSoft, 1));
    painter.drawPolyline(line);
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
            const double x = std::round(xOf(mark.wallMs));
            const bool free = std::none_of(taken.begin(), taken.end(), [x](double other) {
                return std::abs(other - x) < kGlyphWidth;
            });
            if (mark.kind != kind || !free) continue;
            painter.drawText(QRectF(x - kGlyphWidth / 2, box.top(), kGlyphWidth, kMarksHeight),
                             Qt::AlignCenter, glyphOf(kind));
            taken.push_back(x);
        }
    }
}

void TimeStrip::paintTimes(QPainter& painter, const QRectF& box) const
{
    const Tokens& t = theme_.tokens();
    painter.setFont(theme_.label());
    painter.setPen(t.textFaint);
    const QFontMetricsF metrics(theme_.label());
    const bool live =
        bridge_.live() && !bridge_.paused() && bridge_.linkState() == LinkState::kConnected;
    const QString end = live ? tr("live", "the latest moment") : formatTime(toMs_).left(8);
    const double endWidth = metrics.horizontalAdvance(end);
    painter.drawText(box, Qt::AlignRight | Qt::AlignVCenter, end);
    const WallMillis step = labelStep(static_cast<double>(toMs_ - fromMs_) / box.width());
    for (WallMillis at = (fromMs_ / step + 1) * step; at < toMs_; at += step) {
        const QString text = formatTime(at).left(8);
        const double width = metrics.horizontalAdvance(text);
        const double x = xOf(at) - width / 2;
        if (x < box.left() || x + width + 12 > box.right() - endWidth) continue;
        painter.drawText(QRectF(x, box.top(), width + 1, box.height()), Qt::AlignVCenter, text);
    }
}

}  // namespace foreshard::ui
