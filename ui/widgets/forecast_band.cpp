#include "ui/widgets/forecast_band.h"

#include "ui/theme/formatting.h"

#include <QPainter>
#include <QPainterPath>

#include <algorithm>
#include <iterator>

namespace foreshard::ui {
namespace {

constexpr int kLeft = 56;  // for the scale
constexpr int kTop = 28;   // for title and legend
constexpr int kBottom = 22;
constexpr int kRight = 12;

ForecastPoint pointOf(const LoadSample& sample)
{
    return {sample.wallMs, sample.predicted, sample.p10, sample.p90, sample.actual};
}
ForecastPoint pointOf(const NodeSample& sample)
{
    return {sample.wallMs, sample.predicted, sample.predicted, sample.predicted, sample.load};
}

// Three hairlines side by side: Qt makes a polygon of a wider line, and fills that far more slowly.
void drawCurve(QPainter& painter, const QPolygonF& curve, const QColor& ink, Qt::PenStyle style)
{
    QPen pen(ink, 0, style);
    const double scale = painter.device()->devicePixelRatioF();
    if (style == Qt::DashLine) pen.setDashPattern({6 * scale, 4 * scale});
    painter.setPen(pen);
    for (const QPointF aside : {QPointF(-0.3, -0.2), QPointF(0.3, -0.2), QPointF(0, 0.3)})
        painter.drawPolyline(curve.translated(aside));
}

}  // namespace

ForecastBand::ForecastBand(const Theme& theme, QWidget* parent) : QWidget(parent), theme_(theme)
{
    setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Preferred);
    connect(&theme_, &Theme::changed, this, qOverload<>(&QWidget::update));
}

void ForecastBand::show(const QString& title, const std::deque<LoadSample>& samples,
                        WallMillis until)
{
    take(title, samples, until);
}

void ForecastBand::show(const QString& title, const std::deque<NodeSample>& samples,
                        WallMillis until)
{
    take(title, samples, until);
}

template <class Sample>
void ForecastBand::take(const QString& title, const std::deque<Sample>& samples, WallMillis until)
{
    title_ = title;
    samples_.clear();
    const auto end = std::partition_point(
        samples.begin(), samples.end(), [until](const Sample& one) { return one.wallMs <= until; });
    if (end != samples.begin()) {
        const WallMillis from = std::prev(end)->wallMs - kSpanMs - kAheadMs;
        const auto first = std::lower_bound(
            samples.begin(), end, from,
            [](const Sample& sample, WallMillis time) { return sample.wallMs < time; });
        std::transform(first, end, std::back_inserter(samples_),
                       [](const Sample& sample) { return pointOf(sample); });
    }
    setAccessibleName(title);
    if (!samples_.empty())
        setAccessibleDescription(tr("forecast %1, actual %2")
                                     .arg(formatPercent(samples_.back().predicted),
                                          formatPercent(samples_.back().actual)));
    update();
}

double ForecastBand::highest() const
{
    double most = 1000;  // a thousandth of a node
    for (const ForecastPoint& sample : samples_)
        most =
            std::max({most, static_cast<double>(sample.p90), static_cast<double>(sample.actual)});
    return 1.1 * most;
}

// A console that has just connected knows less than a minute.
WallMillis ForecastBand::span() const
{
    if (samples_.empty()) return kSpanMs;
    return std::clamp(samples_.back().wallMs - samples_.front().wallMs, kSpanMsMin, kSpanMs);
}

void ForecastBand::paintEvent(QPaintEvent*)
{
    QPainter painter(this);
    painter.setRenderHint(QPainter::Antialiasing);
    const Tokens& t = theme_.tokens();
    const QRectF plot(kLeft, kTop, width() - kLeft - kRight, height() - kTop - kBottom);
    painter.setFont(theme_.label());
    const auto words = [&](const QRectF& where, int flags, const QString& text, const QColor& ink) {
        painter.setPen(ink);
        painter.drawText(where, flags, text);
    };
    words({kLeft, 0, plot.width() / 2, kTop - 4.0}, Qt::AlignLeft | Qt::AlignVCenter, title_,
          t.text);
    const QString all = tr("\u2501 actual   \u2505 forecast, with p10 to p90");
    const QString few = tr("\u2501 actual   \u2505 forecast");
    const int room =
        static_cast<int>(plot.width()) - painter.fontMetrics().horizontalAdvance(title_);
    const bool fits = painter.fontMetrics().horizontalAdvance(all) + kRight < room;
    words({plot.left(), 0, plot.width(), kTop - 4.0}, Qt::AlignRight | Qt::AlignVCenter,
          fits ? all : few, t.textSoft);
    const double most = highest();
    for (const double part : {0.0, 0.5, 1.0}) {
        const double y = plot.bottom() - part * plot.height();
        painter.setPen(t.grid());
        painter.drawLine(QPointF(plot.left(), y), QPointF(plot.right(), y));
        words({0, y - 9, kLeft - 8.0, 18}, Qt::AlignRight | Qt::AlignVCenter,
              formatPercent(static_cast<Ppm>(part * most)), t.textSoft);
    }
    words({plot.left(), plot.bottom() + 2, plot.width(), kBottom - 2.0}, Qt::AlignLeft,
          tr("%1 s ago").arg(span() / 1000), t.textSoft);
    words({plot.left(), plot.bottom() + 2, plot.width(), kBottom - 2.0}, Qt::AlignRight, tr("now"),
          t.textSoft);
    if (samples_.size() < 2) return;
    const WallMillis span = this->span();
    const WallMillis now = samples_.back().wallMs;
    const auto place = [&](WallMillis at, Ppm load) {
        const double x =
            plot.right() - static_cast<double>(now - at) / static_cast<double>(span) * plot.width();
        return QPointF(x, plot.bottom() - load / most * plot.height());
    };
    QPolygonF upper, lower, said, came;
    // Points that are closer than two pixels cost time and are not seen.
    const auto perPoint = static_cast<double>(span) / std::max(1.0, plot.width() / 2);
    double next = 0;
    for (const ForecastPoint& sample : samples_) {
        const bool last = &sample == &samples_.back();
        if (static_cast<double>(sample.wallMs) < next && !last) continue;
        next = static_cast<double>(sample.wallMs) + perPoint;
        if (sample.wallMs >= now - span) came << place(sample.wallMs, sample.actual);
        const WallMillis about = sample.wallMs + kAheadMs;
        if (about > now || about < now - span) continue;
        upper << place(about, sample.p90);
        lower.prepend(place(about, sample.p10));
        said << place(about, sample.predicted);
    }
    painter.setPen(Qt::NoPen);
    painter.setBrush(t.band);
    painter.setRenderHint(QPainter::Antialiasing, false);  // its edge is too faint to show steps
    painter.drawPolygon(upper + lower);
    painter.setRenderHint(QPainter::Antialiasing);
    drawCurve(painter, said, t.predicted, Qt::DashLine);
    drawCurve(painter, came, t.actual, Qt::SolidLine);
}

}  // namespace foreshard::ui
