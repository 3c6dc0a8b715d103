#include "ui/views/load_charts_overlay.h"

#include <QPainter>

namespace foreshard::ui {

ChartOverlay::Content& ChartOverlay::edit()
{
    prepareGeometryChange();
    update();
    return content_;
}

void ChartOverlay::paint(QPainter* painter, const QStyleOptionGraphicsItem*, QWidget*)
{
    const TimeScale& scale = content_.scale;
    if (scale.past.lengthMs() <= 0 || scale.plot.isEmpty()) return;
    const Tokens& tokens = theme_.tokens();
    const auto upright = [&](double x, int width, const QColor& ink) {
        painter->fillRect(QRectF(x, scale.plot.top(), width, scale.plot.height()).toRect(), ink);
    };
    painter->setRenderHint(QPainter::Antialiasing, false);
    const bool future = scale.aheadMs > 0;
    for (const double x :
         paintTimeLabels(*painter, theme_, scale, future ? QObject::tr("now") : QString()))
        upright(x, 1, tokens.grid());
    const double header = painter->fontMetrics().height() + 1;  // labels there hide no data
    paintBand(*painter);
    if (future) {
        paintFutureZone(*painter, theme_, scale.futureZone());
        paintFutureCurve(*painter, theme_, scale, content_.outlook.load,
                         content_.highest * kOneNode / 100);
        paintPlannedActions(*painter, theme_, scale, content_.outlook.actions);
        painter->setPen(tokens.textFaint);
        if (content_.outlook.load.empty())
            painter->drawText(scale.futureZone().adjusted(0, -header, 0, 0), Qt::AlignHCenter,
                              QObject::tr("Not forecast"));
    }
    paintCapacity(*painter);
    paintLimit(*painter);
    if (content_.shownMs >= scale.past.fromMs
        && content_.shownMs <= scale.past.toMs + scale.aheadMs)
        upright(scale.xOf(content_.shownMs) - 1, 2,
                content_.shownMs > scale.past.toMs ? tokens.predicted : tokens.accent);
    paintOutages(*painter, theme_, scale.pastZone().adjusted(0, -header, 0, 1), scale.past,
                 content_.outages);
}

// A QAreaSeries would be antialiased, which is expensive and invisible at this contrast.
void ChartOverlay::paintBand(QPainter& painter) const
{
    QPolygonF outline;
    for (const ChartPoint& point : content_.band)
        outline << content_.scale.pointOf(point.timeMs, point.value, content_.highest);
    painter.setPen(Qt::NoPen);
    painter.setBrush(theme_.tokens().band);
    painter.drawPolygon(outline);
}

void ChartOverlay::paintCapacity(QPainter& painter) const
{
    const std::vector<ChartPoint>& corners = content_.outlook.capacity;
    const auto place = [this](const ChartPoint& point) {
        return content_.scale.pointOf(point.timeMs, point.value, content_.highest);
    };
    painter.setPen(QPen(theme_.tokens().accent, 2));
    for (std::size_t i = 1; i < corners.size(); ++i)
        if (std::min(corners[i - 1].value, corners[i].value) <= content_.highest)
            painter.drawLine(place(corners[i - 1]), place(corners[i]));
}

void ChartOverlay::paintLimit(QPainter& painter) const
{
    if (content_.limit <= 0 || content_.limit > content_.highest) return;
    const TimeScale& scale = content_.scale;
    const QPointF left = scale.pointOf(scale.past.fromMs, content_.limit, content_.highest);
    painter.setPen(QPen(theme_.tokens().loadMedium, 1, Qt::DashLine));
    painter.drawLine(left, QPointF(scale.plot.right(), left.y()));
    painter.drawText(scale.plot.topLeft() - QPointF(0, space::kUnit),
                     QStringLiteral("\u254C ") + QObject::tr("Alert limit"));
}

std::vector<ChartPoint> heldAtOutages(const std::vector<ChartPoint>& points,
                                      const std::vector<Outage>& outages)
{
    std::vector<ChartPoint> held;
    held.reserve(points.size());
    auto outage = outages.begin();
    for (const ChartPoint& point : points) {
        for (; outage != outages.end() && outage->toMs <= point.timeMs; ++outage) {
            if (held.empty() || outage->fromMs < held.back().timeMs) continue;
            held.push_back({outage->fromMs, held.back().value});
            held.push_back({outage->toMs, point.value});
        }
        held.push_back(point);
    }
    return held;
}

}  // namespace foreshard::ui
