#include "ui/widgets/event_time_bars.h"

#include "ui/theme/formatting.h"

#include <QDateTime>
#include <QKeyEvent>
#include <QPainter>

#include <algorithm>
#include <cmath>

namespace foreshard::ui {
namespace {

constexpr int kTop = 28;  // for the bar in words
constexpr int kBottom = 22;
constexpr int kTickWidth = 84;

struct Tick {
    std::int64_t ms = 0;
    QString text;
};

std::vector<Tick> monthTicks(std::int64_t fromMs, std::int64_t toMs, std::int64_t apartMs)
{
    int months = 1;
    for (const int more : {2, 3, 6, 12, 24, 60, 120, 600, 1200, 6000, 24'000})
        if (months * 31 * kDayMs < apartMs) months = more;
    const int year = std::max(1, QDateTime::fromMSecsSinceEpoch(fromMs, Qt::UTC).date().year());
    std::vector<Tick> ticks;
    for (int month = (12 * year + months - 1) / months * months; month < 12 * 10'000;
         month += months) {
        const auto ms =
            QDate(month / 12, month % 12 + 1, 1).startOfDay(Qt::UTC).toMSecsSinceEpoch();
        if (ms > toMs) break;
        if (ms >= fromMs) ticks.push_back({ms, formatEventTime(ms).left(months < 12 ? 7 : 4)});
    }
    return ticks;
}

// Round moments, at least `apartMs` from each other. Midnight is named by its day.
std::vector<Tick> ticksOf(std::int64_t fromMs, std::int64_t toMs, std::int64_t apartMs)
{
    for (const std::int64_t seconds : {1, 5, 15, 30, 60, 300, 900, 1800, 3600, 10'800, 21'600,
                                       43'200, 86'400, 172'800, 604'800, 1'209'600}) {
        const std::int64_t step = seconds * 1000;
        if (step < apartMs) continue;
        std::vector<Tick> ticks;
        for (std::int64_t ms = floorTo(fromMs + step - 1, step); ms <= toMs; ms += step) {
            const QString text = formatEventTime(ms);
            ticks.push_back(
                {ms, ms % kDayMs == 0 ? text.left(10) : text.mid(11, seconds < 60 ? 8 : 5)});
        }
        return ticks;
    }
    return monthTicks(fromMs, toMs, apartMs);
}

// 1, 2 or 5 times a power of ten.
double roundUnit(double least)
{
    if (!std::isnormal(least)) return 1;
    const double power = std::pow(10.0, std::floor(std::log10(least)));
    for (const double factor : {1.0, 2.0, 5.0})
        if (factor * power >= least) return factor * power;
    return 10 * power;
}

}  // namespace

EventTimeBars::EventTimeBars(const Theme& theme, QWidget* parent) : QWidget(parent), theme_(theme)
{
    setMinimumHeight(kTop + kBottom + 3 * space::kRowHeight);
    setMouseTracking(true);
    setFocusPolicy(Qt::StrongFocus);
    setAccessibleName(tr("Results over event time"));
    connect(&theme_, &Theme::changed, this, qOverload<>(&QWidget::update));
}

void EventTimeBars::setBars(const ResultBars& all, std::size_t series)
{
    bars_ = all.series[series].bars;
    fromMs_ = all.fromMs;
    stepMs_ = all.stepMs;
    openFromMs_ = all.openFromMs;
    double low = 0;
    double high = 0;
    for (const std::optional<double>& bar : bars_) {
        low = std::min(low, bar.value_or(0));
        high = std::max(high, bar.value_or(0));
    }
    unit_ = roundUnit(high / 5 - low / 5);
    lowest_ = static_cast<int>(std::floor(low / unit_));
    highest_ = std::max(lowest_ + 1, static_cast<int>(std::ceil(high / unit_)));
    point(-1);
}

void EventTimeBars::point(int bar)
{
    pointed_ = bar >= 0 && bar < count() ? bar : -1;
    QString words;
    if (pointed_ < 0) {
        words = tr("%1 to %2 UTC, one bar per %3")
                    .arg(formatEventTime(fromMs_), formatEventTime(timeOf(count())),
                         formatSpan(stepMs_));
        if (isOpen(count() - 1)) words = tr("%1; hollow: still open").arg(words);
    } else {
        const std::optional<double>& value = bars_[static_cast<std::size_t>(bar)];
        words = tr("%1 from %2 UTC: %3")
                    .arg(formatSpan(stepMs_), formatEventTime(timeOf(bar)),
                         value ? formatNumber(*value) : unknownText());
        if (isOpen(bar)) words = tr("%1, %2").arg(words, tr("still open"));
    }
    setAccessibleDescription(words);
    update();
}

QRectF EventTimeBars::plot() const
{
    const QFontMetrics metrics(theme_.label());
    int left = 0;
    for (int line = lowest_; line <= highest_; ++line)
        left = std::max(left, metrics.horizontalAdvance(formatNumber(line * unit_)));
    return rect().adjusted(left + space::kBetweenCards, kTop, -space::kInCard, -kBottom);
}

double EventTimeBars::yOf(double value, const QRectF& area) const
{
    return area.bottom() - (value / unit_ - lowest_) / (highest_ - lowest_) * area.height();
}

void EventTimeBars::paintAxes(QPainter& painter, const QRectF& area) const
{
    const Tokens& t = theme_.tokens();
    for (int line = lowest_; line <= highest_; ++line) {
        const double y = area.bottom() - area.height() * (line - lowest_) / (highest_ - lowest_);
        painter.setPen(line == 0 ? t.lineStrong : t.grid());
        painter.drawLine(QPointF(area.left(), y), QPointF(area.right(), y));
        painter.setPen(t.textSoft);
        painter.drawText(QRectF(0, y - kBottom / 2.0, area.left() - space::kInCard, kBottom),
                         Qt::AlignRight | Qt::AlignVCenter, formatNumber(line * unit_));
    }
    const double msPerPixel = static_cast<double>(count() * stepMs_) / area.width();
    for (const Tick& tick :
         ticksOf(fromMs_, timeOf(count()), std::llround(kTickWidth * msPerPixel))) {
        const double x = area.left() + static_cast<double>(tick.ms - fromMs_) / msPerPixel;
        painter.setPen(t.grid());
        painter.drawLine(QPointF(x, area.top()), QPointF(x, area.bottom() + space::kUnit));
        const double half = painter.fontMetrics().horizontalAdvance(tick.text) / 2.0;
        if (x < half || x + half > width()) continue;
        painter.setPen(t.textSoft);
        painter.drawText(QPointF(x - half, height() - space::kUnit), tick.text);
    }
}

void EventTimeBars::paintEvent(QPaintEvent*)
{
    const QRectF area = plot();
    if (bars_.empty() || area.isEmpty()) return;
    const Tokens& t = theme_.tokens();
    QPainter painter(this);
    painter.setFont(theme_.label());
    paintAxes(painter, area);
    painter.setPen(pointed_ < 0 ? t.textSoft : t.text);
    painter.drawText(QRect(space::kUnit, 0, width(), kTop - space::kInCard), Qt::AlignVCenter,
                     painter.fontMetrics().elidedText(accessibleDescription(), Qt::ElideRight,
                                                      width() - space::kInCard));
    const double wide = area.width() / count();
    const double gap = wide < space::kUnit ? 0 : std::ceil(wide / 8);
    for (int bar = 0; bar < count(); ++bar) {
        const double left = std::round(area.left() + bar * wide);
        const double right = std::max(left + 1, std::round(area.left() + (bar + 1) * wide) - gap);
        if (bar == pointed_)
            painter.fillRect(QRectF(left, area.top(), right - left, area.height()), t.grid());
        const std::optional<double>& value = bars_[static_cast<std::size_t>(bar)];
        if (!value) continue;
        const QColor& ink = bar == pointed_ ? t.text : t.accent;
        painter.setPen(ink);
        painter.setBrush(isOpen(bar) ? QBrush() : QBrush(ink));
        painter.drawRect(QRectF(QPointF(left, yOf(*value, area)), QPointF(right - 1, yOf(0, area)))
                             .normalized());
    }
    if (!hasFocus()) return;
    painter.setPen(QPen(t.accent, space::kFocusRing));
    painter.setBrush(Qt::NoBrush);
    painter.drawRect(rect().adjusted(1, 1, -1, -1));
}

void EventTimeBars::mouseMoveEvent(QMouseEvent* event)
{
    const QRectF area = plot();
    const double share = (event->position().x() - area.left()) / std::max(1.0, area.width());
    point(static_cast<int>(std::floor(share * count())));
}

void EventTimeBars::leaveEvent(QEvent*) { point(-1); }

void EventTimeBars::keyPressEvent(QKeyEvent* event)
{
    if (event->key() == Qt::Key_Left) return point(std::max(0, pointed_ - 1));
    if (event->key() == Qt::Key_Right) return point(std::min(count() - 1, pointed_ + 1));
    if (event->key() == Qt::Key_Home) return point(0);
    if (event->key() == Qt::Key_End) return point(count() - 1);
    QWidget::keyPressEvent(event);
}

}  // namespace foreshard::ui
