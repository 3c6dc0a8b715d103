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
    if (style == Qt::DotLine) pen.setDashPattern({2 * scale, 3 * scale});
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
    QString name;
    QColor ink;
};

ForecastMarkLook forecastMarkLook(ForecastMarkKind kind, const Tokens& tokens)
{
    switch (kind) {
        case ForecastMarkKind::kFailure:
            return {QStringLiteral("\u2715"), QObject::tr("Node failure"), tokens.text};
        case ForecastMarkKind::kEvent:
            return {QStringLiteral("\u2605"), QObject::tr("Expected event"), tokens.predicted};
        case ForecastMarkKind::kPlanned:
            return {QStringLiteral("\u25CB"), QObject::tr("Planned action"), tokens.accent};
        case ForecastMarkKind::kScaling:
            return {QStringLiteral("\u25CF"), QObject::tr("Node count changed"), tokens.accent};
        case ForecastMarkKind::kProposal:
            return {QStringLiteral("\u25C6"), QObject::tr("Proposal"), tokens.textSoft};
        case ForecastMarkKind::kMove:
            break;
    }
    return {QStringLiteral("\u21C4"), QObject::tr("Shards moved"), tokens.textSoft};
}

double highestValueOf(const SceneLine& line)
{
    return line.empty() ? 0 : std::ranges::max(line, {}, &ScenePoint::value).value;
}

}  // namespace

QString realTimeLabel(std::int64_t offsetMs, std::int64_t stepMs)
{
    const QString sign = offsetMs < 0 ? QStringLiteral("\u2212") : QStringLiteral("+");
    const std::int64_t ms = std::abs(offsetMs);
    if (stepMs < 1000) return sign + formatMillis(static_cast<double>(ms));
    if (stepMs < 60'000) return sign + QStringLiteral("%1 s").arg((ms + 500) / 1000);
    return sign + QStringLiteral("%1 min").arg((ms + 30'000) / 60'000);
}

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
    if (detail == ForecastDetail::kSketch) {
        legendTop_ = size.height() - 2 * row;
        plot_.setBottom(legendTop_);
        legend_ = {{QObject::tr("Nodes, up to %1").arg(highestValueOf(scene.capacity) / kOneNode),
                    tokens_.accent, Qt::SolidLine},
                   {QObject::tr("Load"), tokens_.actual, Qt::SolidLine}};
        legend_.back().place = {0, metrics_.height()};
        return;
    }
    const bool full = detail == ForecastDetail::kFull;
    legendTop_ = size.height() - placeLegend();
    const int axisRows = !full ? 1 : scene.speed > 1 ? 3 : 2;
    const int left =
        metrics_.horizontalAdvance(full ? QObject::tr("%1 nodes").arg(100) : formatPercent(500));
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

int ForecastPainter::placeLegend()
{
    const bool full = detail_ == ForecastDetail::kFull;
    legend_ = {{QObject::tr("Actual"), tokens_.actual, Qt::SolidLine},
               {full ? QObject::tr("Forecast, p10 to p90") : QObject::tr("Forecast"),
                tokens_.predicted, Qt::DashLine}};
    if (capacityFits_) {
        legend_.push_back({QObject::tr("Capacity"), tokens_.accent, Qt::SolidLine});
        if (!scene_.planned.empty())
            legend_.push_back({QObject::tr("Planned"), tokens_.accent, Qt::DashLine});
        if (!scene_.reactive.empty())
            legend_.push_back(
                {QObject::tr("Capacity without prediction"), tokens_.textSoft, Qt::DotLine});
    } else if (full && !scene_.capacity.empty()) {
        legend_.push_back({QObject::tr("Capacity: %1, above the scale")
                               .arg(nodeLoadText(scene_.capacity.back().value)),
                           tokens_.textSoft});
    }
    for (const ForecastMark& mark : scene_.marks) {
        const ForecastMarkLook look = forecastMarkLook(mark.kind, tokens_);
        const QString text = look.glyph + u' ' + look.name;
        if (std::ranges::count(legend_, text, &LegendEntry::text) == 0)
            legend_.push_back({text, look.ink});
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
    // Reserving a second row keeps the plot still when marks come and go.
    return std::max(next.y() + row, full ? 2 * row : 0);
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
    if (detail_ != ForecastDetail::kSketch) paintAxes(painter);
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
        const QString nodes = value == kOneNode ? QObject::tr("1 node")
                                                : QObject::tr("%1 nodes").arg(value / kOneNode);
        painter.drawText(QRectF(0, y - row / 2, plot_.left() - space::kUnit, row),
                         Qt::AlignRight | Qt::AlignVCenter,
                         full && step_ >= kOneNode ? nodes : formatPercent(value));
    }
    if (!full || step_ < kOneNode)
        painter.drawText(QRectF(0, 0, size_.width(), row), Qt::AlignVCenter,
                         QObject::tr("Load, in % of a node"));
    const auto label = [&](std::int64_t atMs, int line, const QString& text) {
        const double width = metrics_.horizontalAdvance(text) + 2;
        const QRectF box(xOf(atMs) - width / 2, plot_.bottom() + line * row + 2, width, row);
        if (box.right() <= size_.width() && box.left() >= plot_.left())
            painter.drawText(box, Qt::AlignCenter, text);
    };
    const std::vector<TimeTick> ticks = timeTicks(scene_.range, 1.2 * plot_.width());
    for (const TimeTick& tick : ticks) {
        painter.fillRect(QRectF(std::round(xOf(tick.atMs)), plot_.bottom(), 1, space::kUnit),
                         tokens_.lineStrong);
        label(tick.atMs, 0, tick.label);
    }
    if (!full) return;
    QRectF caption(plot_.left(), plot_.bottom() + row + 2, plot_.width(), row);
    if (scene_.speed == 1)
        return painter.drawText(caption, Qt::AlignCenter, QObject::tr("Time (UTC)"));
    painter.setPen(tokens_.loadMedium);
    painter.drawText(QRectF(0, caption.top(), plot_.left(), row), Qt::AlignVCenter,
                     QObject::tr("Real time"));
    const std::int64_t stepMs = ticks.size() > 1 ? ticks[1].atMs - ticks[0].atMs : 0;
    for (const TimeTick& tick : ticks) {
        const std::int64_t offsetMs = tick.atMs - scene_.nowMs.value_or(0);
        label(tick.atMs, 1, realTimeLabel(offsetMs / scene_.speed, stepMs / scene_.speed));
    }
    caption.translate(0, row);
    painter.fillRect(caption.adjusted(0, 0, 0, -2), translucent(tokens_.loadMedium, 0.12F));
    painter.drawText(caption.adjusted(0, 0, 0, -2), Qt::AlignCenter,
                     QObject::tr("Time is compressed %1\u00D7: one hour passes in %2")
                         .arg(scene_.speed)
                         .arg(roundedSpanText(3'600'000 / scene_.speed)));
}

void ForecastPainter::paintCapacity(QPainter& painter) const
{
    // The load above the capacity, which has to wait.
    for (int x = static_cast<int>(plot_.left()); x < plot_.right(); ++x) {
        const std::int64_t atMs = timeAt(x);
        const Ppm limit = sceneValueAt(scene_.capacity, atMs);
        const Ppm load = sceneValueAt(scene_.actual, atMs);
        if (limit < 0 || load <= limit) continue;
        painter.fillRect(
            QRectF(QPointF(x, pointOf(atMs, load).y()), QPointF(x + 1, pointOf(atMs, limit).y())),
            translucent(tokens_.loadMedium, 0.7F));
    }
    for (const QPolygonF& piece : piecesOf(scene_.reactive, true))
        drawBoldLine(painter, piece, tokens_.textSoft, Qt::DotLine);
    for (const SceneLine* line : {&scene_.capacity, &scene_.planned}) {
        for (QPolygonF& piece : piecesOf(*line, true)) {
            drawBoldLine(painter, piece, tokens_.accent,
                         line == &scene_.planned ? Qt::DashLine : Qt::SolidLine);
            const QRectF bounds = piece.boundingRect();
            piece << QPointF(bounds.right(), plot_.bottom())
                  << QPointF(bounds.left(), plot_.bottom());
            painter.setPen(Qt::NoPen);
            painter.setBrush(translucent(tokens_.accent, 0.07F));
            painter.drawPolygon(piece);
        }
    }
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
    drawBoldLine(painter, median, translucent(tokens_.predicted, bold ? 1 : 0.45F), Qt::DashLine);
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
