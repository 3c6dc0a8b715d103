#include "ui/widgets/forecast_painter.h"

#include "ui/theme/formatting.h"
#include "ui/widgets/time_axis.h"

#include <QPainter>

#include <algorithm>
#include <cmath>

namespace foreshard::ui {
namespace {

constexpr int kLegendSwatch = 22;

// Hairlines side by side: Qt turns a wider line into a polygon, and fills that far more slowly.
void drawBoldLine(QPainter& painter, const QPolygonF& line, const QColor& ink, Qt::PenStyle style)
{
    QPen pen(ink, 0, style);
    const double scale = painter.device()->devicePixelRatioF();
    if (style == Qt::DashLine) pen.setDashPattern({6 * scale, 4 * scale});
    painter.setPen(pen);
    painter.setRenderHint(QPainter::Antialiasing);
    for (const QPointF aside : {QPointF(-0.4, -0.3), QPointF(0.4, -0.3), QPointF(0, 0.4)})
        painter.drawPolyline(line.translated(aside));
    painter.setRenderHint(QPainter::Antialiasing, false);
}

QColor translucent(QColor ink, float alpha)
{
    ink.setAlphaF(alpha);
    return ink;
}

struct ForecastMarkLook {
    QString glyph;
    QColor ink;
};

ForecastMarkLook forecastMarkLook(ForecastMarkKind kind, const Tokens& tokens)
{
    switch (kind) {
        case ForecastMarkKind::kFailure:
            return {QStringLiteral("\u2715"), tokens.text};
        case ForecastMarkKind::kEvent:
            return {QStringLiteral("\u2605"), tokens.predicted};
        case ForecastMarkKind::kPlanned:
            return {QStringLiteral("\u25CB"), tokens.accent};
        case ForecastMarkKind::kScaling:
            return {QStringLiteral("\u25CF"), tokens.accent};
        case ForecastMarkKind::kProposal:
            return {QStringLiteral("\u25C6"), tokens.textSoft};
        case ForecastMarkKind::kMove:
            break;
    }
    return {QStringLiteral("\u21C4"), tokens.textSoft};
}

double highestValueOf(const SceneLine& line)
{
    return line.empty() ? 0 : std::ranges::max(line, {}, &ScenePoint::value).value;
}

}  // namespace

ForecastPainter::ForecastPainter(const ForecastScene& scene, const Theme& theme,
                                 ForecastDetail detail, QSize size)
    : scene_(scene),
      theme_(theme),
      tokens_(theme.tokens()),
      detail_(detail),
      size_(size),
      metrics_(theme.label()),
      plot_(QPointF(), size)
{
    chooseScale();
    const int row = metrics_.height() + space::kUnit;
    const bool full = detail == ForecastDetail::kFull;
    legendTop_ = size.height() - placeLegend();
    const int axisRows = full ? 2 : 1;
    const int left = std::max(
        metrics_.horizontalAdvance(full ? QObject::tr("%1 nodes").arg(100) : formatPercent(500)),
        metrics_.horizontalAdvance(axisLabel(clampPpm(top_))));
    plot_ =
        QRectF(QPointF(left + space::kInCard, (full ? 2 : 1) * row + space::kUnit),
               QPointF(size.width() - space::kInCard, legendTop_ - axisRows * row - space::kUnit));
}

void ForecastPainter::chooseScale()
{
    double load =
        std::max({kOneNode / 1000.0, 1.0 * scene_.leastTop, highestValueOf(scene_.actual)});
    // The band may leave the chart, so that an uncertain forecast does not flatten the lines.
    for (const FuturePoint& point : scene_.future)
        load = std::max({load, 1.0 * point.p50, std::min(1.0 * point.p90, 1.5 * point.p50)});
    const double capacity =
        std::max({highestValueOf(scene_.capacity), highestValueOf(scene_.planned),
                  highestValueOf(scene_.reactive)});
    capacityFits_ = capacity <= (detail_ == ForecastDetail::kCompact ? 2 : 8) * load;
    const double highest = 1.08 * std::max(load, capacityFits_ ? capacity : 0);
    const double least = highest / (detail_ == ForecastDetail::kFull ? 7 : 3);
    const double power = std::pow(10, std::floor(std::log10(least)));
    step_ = power * (least <= 2 * power ? 2 : least <= 5 * power ? 5 : 10);
    if (highest > 2 * kOneNode) step_ = std::max<double>(step_, kOneNode);
    top_ = std::ceil(2 * highest / step_) * step_ / 2;
}

QString ForecastPainter::axisLabel(Ppm value) const
{
    if (scene_.ratePerValue > 0) return formatNumber(value * scene_.ratePerValue);
    if (detail_ != ForecastDetail::kFull || step_ < kOneNode) return formatPercent(value);
    if (scene_.countsMachines)
        return value == kOneNode ? QObject::tr("1 machine")
                                 : QObject::tr("%1 machines").arg(value / kOneNode);
    return value == kOneNode ? QObject::tr("1 node")
                             : QObject::tr("%1 nodes").arg(value / kOneNode);
}

int ForecastPainter::placeLegend()
{
    const bool full = detail_ == ForecastDetail::kFull;
    legend_ = {{scene_.ratePerValue > 0 ? QObject::tr("Arrived") : QObject::tr("Load"),
                tokens_.actual, Qt::SolidLine},
               {QObject::tr("Forecast"), tokens_.predicted, Qt::DashLine}};
    if (scene_.future.empty() && scene_.earlier.empty()) legend_.pop_back();
    if (capacityFits_ && !scene_.capacity.empty()) {
        legend_.push_back({QObject::tr("Capacity"), tokens_.accent, Qt::SolidLine});
        if (!scene_.reactive.empty()) {
            const QString area = QStringLiteral("\u25A0 ");
            legend_.push_back({QObject::tr("Reactive scaling"), tokens_.textSoft, Qt::DashLine});
            legend_.push_back({area + QObject::tr("Saved"), tokens_.loadLow});
            legend_.push_back({area + QObject::tr("Extra"), tokens_.loadMedium});
        }
    } else if (full && !scene_.capacity.empty()) {
        legend_.push_back({QObject::tr("Capacity: %1, above the scale")
                               .arg(nodeLoadText(scene_.capacity.back().value)),
                           tokens_.textSoft});
    }
    const int row = metrics_.height() + space::kUnit;
    QPoint next;
    for (LegendEntry& entry : legend_) {
        const int width =
            metrics_.horizontalAdvance(entry.text) + (entry.style == Qt::NoPen ? 0 : kLegendSwatch);
        if (next.x() > 0 && next.x() + width > size_.width()) next = {0, next.y() + row};
        entry.place = next;
        next.rx() += width + space::kBetweenCards;
    }
    return next.y() + row;
}

double ForecastPainter::xOf(std::int64_t atMs) const
{
    const double part = static_cast<double>(atMs - scene_.range.fromMs)
                        / std::max(1.0, static_cast<double>(scene_.range.lengthMs()));
    return plot_.left() + plot_.width() * std::clamp(part, -1.0, 2.0);
}

std::int64_t ForecastPainter::timeAt(double x) const
{
    const double part = (x - plot_.left()) / std::max(1.0, plot_.width());
    return scene_.range.fromMs + std::llround(part * static_cast<double>(scene_.range.lengthMs()));
}

QPointF ForecastPainter::pointOf(std::int64_t atMs, double value) const
{
    return {xOf(atMs), plot_.bottom() - plot_.height() * std::clamp(value / top_, 0.0, 2.0)};
}

std::vector<QPolygonF> ForecastPainter::piecesOf(const SceneLine& line, bool stepped) const
{
    std::vector<QPolygonF> pieces(1);
    for (const ScenePoint& point : line) {
        QPolygonF& piece = pieces.back();
        const QPointF place = pointOf(point.atMs, point.value);
        if (stepped && !piece.empty()) {
            if (place.y() == piece.back().y() && point.value >= 0 && &point != &line.back())
                continue;
            piece << QPointF(place.x(), piece.back().y());
        }
        if (point.value >= 0)
            piece << place;
        else if (!piece.empty())
            pieces.emplace_back();
    }
    if (pieces.back().empty()) pieces.pop_back();
    return pieces;
}

void ForecastPainter::paint(QPainter& painter) const
{
    painter.setFont(theme_.label());
    if (!scene_.emptyText.isEmpty() || plot_.isEmpty()) {
        painter.setFont(theme_.body());
        painter.setPen(tokens_.textSoft);
        painter.drawText(QRect({}, size_), Qt::AlignCenter | Qt::TextWordWrap, scene_.emptyText);
        return;
    }
    paintAxes(painter);
    paintLegend(painter);
    if (scene_.nowMs)
        paintFutureZone(painter, theme_,
                        {QPointF(xOf(*scene_.nowMs), plot_.top()), plot_.bottomRight()});
    painter.save();
    painter.setClipRect(plot_.adjusted(0, 0, 0, 1));
    if (capacityFits_) paintCapacity(painter);
    paintForecast(painter, scene_.earlier, false);
    paintForecast(painter, scene_.future, true);
    for (const QPolygonF& piece : piecesOf(scene_.actual, false))
        drawBoldLine(painter, piece, tokens_.actual, Qt::SolidLine);
    painter.restore();
    paintOutages(painter, theme_, plot_, scene_.range, scene_.outages);
    if (scene_.nowMs) paintNow(painter);
    paintMarks(painter);
}

void ForecastPainter::paintAxes(QPainter& painter) const
{
    const double row = metrics_.height() + space::kUnit;
    const bool full = detail_ == ForecastDetail::kFull;
    painter.setPen(tokens_.textSoft);
    for (int line = 0; line * step_ <= top_; ++line) {
        const Ppm value = clampPpm(line * step_);
        const double y = std::round(pointOf(0, value).y());
        painter.fillRect(QRectF(plot_.left(), y, plot_.width(), 1), tokens_.grid());
        painter.drawText(QRectF(0, y - row / 2, plot_.left() - space::kUnit, row),
                         Qt::AlignRight | Qt::AlignVCenter, axisLabel(value));
    }
    if (scene_.ratePerValue <= 0 && (!full || step_ < kOneNode))
        painter.drawText(QRectF(0, 0, size_.width(), row), Qt::AlignVCenter,
                         QObject::tr("Load, in %"));
    const auto label = [&](std::int64_t atMs, const QString& text) {
        const double width = metrics_.horizontalAdvance(text) + 2;
        const QRectF box(xOf(atMs) - width / 2, plot_.bottom() + 2, width, row);
        if (box.right() <= size_.width() && box.left() >= plot_.left())
            painter.drawText(box, Qt::AlignCenter, text);
    };
    const std::vector<TimeTick> ticks = timeTicks(scene_.range, 1.2 * plot_.width());
    for (const TimeTick& tick : ticks) {
        painter.fillRect(QRectF(std::round(xOf(tick.atMs)), plot_.bottom(), 1, space::kUnit),
                         tokens_.lineStrong);
        label(tick.atMs, tick.label);
    }
    if (!full) return;
    painter.drawText(QRectF(plot_.left(), plot_.bottom() + row + 2, plot_.width(), row),
                     Qt::AlignCenter,
                     scene_.speed == 1 ? QObject::tr("Time (UTC)")
                                       : QObject::tr("Simulated time: one hour passes in %1")
                                             .arg(roundedSpanText(3'600'000 / scene_.speed)));
}

void ForecastPainter::paintDifference(QPainter& painter) const
{
    for (std::size_t i = 1; i < scene_.reactive.size(); ++i) {
        const ScenePoint& rival = scene_.reactive[i - 1];
        const Ppm own = sceneValueAt(scene_.capacity, rival.atMs);
        if (own < 0 || rival.value < 0 || own == rival.value) continue;
        const QRectF area(pointOf(rival.atMs, rival.value), pointOf(scene_.reactive[i].atMs, own));
        const QColor& ink = own < rival.value ? tokens_.loadLow : tokens_.loadMedium;
        painter.fillRect(area.normalized(), translucent(ink, 0.35F));
    }
}

void ForecastPainter::paintCapacity(QPainter& painter) const
{
    paintDifference(painter);
    for (const QPolygonF& piece : piecesOf(scene_.reactive, true))
        drawBoldLine(painter, piece, tokens_.textSoft, Qt::DashLine);
    for (const QPolygonF& piece : piecesOf(scene_.planned, true))
        drawBoldLine(painter, piece, tokens_.accent, Qt::DashLine);
    for (const QPolygonF& piece : piecesOf(scene_.capacity, true))
        drawBoldLine(painter, piece, tokens_.accent, Qt::SolidLine);
}

void ForecastPainter::paintForecast(QPainter& painter, const FutureCurve& curve, bool bold) const
{
    QPolygonF band;
    QPolygonF median;
    for (const FuturePoint& point : curve) {
        band.append(pointOf(point.wallMs, point.p90));
        band.prepend(pointOf(point.wallMs, point.p10));
        median << pointOf(point.wallMs, point.p50);
    }
    painter.setPen(Qt::NoPen);
    painter.setBrush(tokens_.band);
    painter.drawPolygon(band);
    drawBoldLine(painter, median, translucent(tokens_.predicted, bold ? 1 : 0.7F), Qt::DashLine);
}

void ForecastPainter::paintNow(QPainter& painter) const
{
    const double row = metrics_.height() + space::kUnit;
    const double x = std::round(xOf(*scene_.nowMs));
    const auto tag = [&](double left, double top, const QString& text, const QColor& ink) {
        const double width = metrics_.horizontalAdvance(text) + space::kInCard;
        const QRectF box(std::min(left, size_.width() - width), top, width, row);
        painter.setPen(ink);
        painter.drawText(box, Qt::AlignCenter, text);
    };
    const QString now = QObject::tr("now");
    tag(x - metrics_.horizontalAdvance(now) / 2.0 - space::kUnit, 0, now, tokens_.text);
    painter.fillRect(QRectF(x, row, 1, plot_.top() - row), tokens_.textSoft);
    if (scene_.shownMs && scene_.range.has(*scene_.shownMs)) {
        const double shown = std::round(xOf(*scene_.shownMs));
        painter.fillRect(QRectF(shown, plot_.top(), space::kFocusRing, plot_.height()),
                         tokens_.accent);
        tag(shown, plot_.bottom() - 2 * row, QObject::tr("Selected time"), tokens_.accent);
    }
    if (scene_.leadMs <= 0) return;
    const double end = std::min(xOf(*scene_.nowMs + scene_.leadMs), plot_.right());
    const double y = std::round(plot_.top() + row / 2);
    painter.fillRect(QRectF(x, y, end - x, 1), tokens_.textSoft);
    painter.fillRect(QRectF(end, y - space::kUnit, 1, 2 * space::kUnit + 1), tokens_.textSoft);
    tag(end, y - row / 2, QObject::tr("Lead time %1").arg(roundedSpanText(scene_.leadMs)),
        tokens_.textSoft);
}

void ForecastPainter::paintMarks(QPainter& painter) const
{
    const double row = metrics_.height() + space::kUnit;
    std::vector<QRectF> taken;
    for (const ForecastMark& mark : scene_.marks) {
        const ForecastMarkLook look = forecastMarkLook(mark.kind, tokens_);
        const double x = std::round(xOf(mark.atMs));
        if (mark.kind <= ForecastMarkKind::kEvent)
            painter.fillRect(QRectF(x, plot_.top(), 1, plot_.height()),
                             translucent(look.ink, 0.25F));
        // Failures and changes of the shard map have lanes of their own.
        double top = plot_.top() - row;
        if (mark.kind == ForecastMarkKind::kFailure) top = plot_.top();
        if (mark.kind >= ForecastMarkKind::kProposal) top = plot_.bottom() - row;
        for (const QString& text : {QString(look.glyph + mark.label), look.glyph}) {
            const QRectF box(x - metrics_.horizontalAdvance(look.glyph) / 2.0, top,
                             metrics_.horizontalAdvance(text) + 2, row);
            const auto overlaps = [&box](const QRectF& other) { return other.intersects(box); };
            if (box.right() > size_.width() || std::ranges::any_of(taken, overlaps)) continue;
            if (top < plot_.top()) painter.fillRect(box, tokens_.surface1);  // hides the "now" line
            painter.setPen(look.ink);
            painter.drawText(box, Qt::AlignVCenter, text);
            taken.push_back(box);
            break;
        }
    }
}

void ForecastPainter::paintLegend(QPainter& painter) const
{
    const int row = metrics_.height() + space::kUnit;
    for (const LegendEntry& entry : legend_) {
        QRectF box(entry.place + QPoint(0, legendTop_), QSize(size_.width(), row));
        painter.setPen(entry.ink);
        if (entry.style != Qt::NoPen) {
            const QPointF start(box.left(), box.center().y());
            drawBoldLine(painter, QPolygonF() << start << start + QPointF(kLegendSwatch - 6, 0),
                         entry.ink, entry.style);
            box.translate(kLegendSwatch, 0);
            painter.setPen(tokens_.textSoft);
        }
        painter.drawText(box, Qt::AlignVCenter, entry.text);
    }
}

}  // namespace foreshard::ui
