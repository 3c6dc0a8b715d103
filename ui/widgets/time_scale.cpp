#include "ui/widgets/time_scale.h"

#include "ui/bridge/engine_bridge.h"
#include "ui/theme/formatting.h"

#include <QPainter>

#include <algorithm>
#include <cmath>

namespace foreshard::ui {
namespace {

constexpr double kFutureShare = 0.25;

double ratioOf(WallMillis part, WallMillis whole)
{
    return static_cast<double>(part) / static_cast<double>(std::max<WallMillis>(whole, 1));
}

QString actionLabel(const PlannedAction& action)
{
    if (action.kind == CapacityActionKind::kPrepareShard)
        return QStringLiteral("\u21C4 ") + shardName(action.shard);
    const QString nodes =
        action.toNodes == 1 ? QObject::tr("1 node") : QObject::tr("%1 nodes").arg(action.toNodes);
    return (action.toNodes > action.fromNodes ? QStringLiteral("\u25B2 ")
                                              : QStringLiteral("\u25BC "))
           + QObject::tr("to %1").arg(nodes);
}

// Draws labels in a row, and skips one that would touch an earlier one.
class LabelRow {
public:
    LabelRow(QPainter& painter, const QRectF& row) : painter_(painter), row_(row) {}

    // A label that sticks out of the row is moved in if `movable`, and otherwise skipped.
    bool draw(double x, const QString& text, bool movable)
    {
        const double width = painter_.fontMetrics().horizontalAdvance(text) + 2;
        const double centred = x - width / 2;
        const double left = std::max(row_.left(), std::min(centred, row_.right() - width));
        const QRectF box(left, row_.top(), width, row_.height());
        const auto touches = [&box](const QRectF& one) { return one.intersects(box); };
        if ((left != centred && !movable) || std::ranges::any_of(taken_, touches)) return false;
        painter_.drawText(box, Qt::AlignCenter, text);
        taken_.push_back(box.adjusted(-space::kInCard, 0, space::kInCard, 0));
        return true;
    }

private:
    QPainter& painter_;
    QRectF row_;
    std::vector<QRectF> taken_;
};

}  // namespace

QRectF TimeScale::pastZone() const
{
    return plot.adjusted(0, 0, aheadMs > 0 ? -std::round(kFutureShare * plot.width()) : 0, 0);
}

QRectF TimeScale::futureZone() const { return {pastZone().topRight(), plot.bottomRight()}; }

double TimeScale::xOf(WallMillis at) const
{
    if (at <= past.toMs || aheadMs <= 0)
        return plot.left() + pastZone().width() * ratioOf(at - past.fromMs, past.lengthMs());
    return futureZone().left() + futureZone().width() * ratioOf(at - past.toMs, aheadMs);
}

WallMillis TimeScale::timeAt(double x) const
{
    const auto within = [x](const QRectF& zone, WallMillis lengthMs) {
        const double share = std::clamp((x - zone.left()) / std::max(1.0, zone.width()), 0.0, 1.0);
        return std::llround(share * static_cast<double>(lengthMs));
    };
    return past.fromMs + within(pastZone(), past.lengthMs()) + within(futureZone(), aheadMs);
}

QPointF TimeScale::pointOf(WallMillis at, double value, double top) const
{
    const double share = top > 0 ? std::clamp(value / top, 0.0, 1.0) : 0;
    return {std::clamp(xOf(at), plot.left(), std::max(plot.left(), plot.right())),
            plot.bottom() - share * plot.height()};
}

WallMillis forecastAheadMs(const EngineBridge& bridge)
{
    const bool live = bridge.newest() && bridge.newestSight() == EngineSight::kLive
                      && bridge.linkState() == LinkState::kConnected;
    return live ? forecastEnd(*bridge.newest()) - bridge.newest()->wallMs : 0;
}

std::vector<double> paintTimeLabels(QPainter& painter, const Theme& theme, const TimeScale& scale,
                                    const QString& endLabel)
{
    constexpr double kOverhang = 14;
    constexpr double kCloser = 1.7;  // "+2 h" is shorter than a time of day
    painter.setFont(theme.label());
    LabelRow row(painter, QRectF(scale.plot.left(), scale.plot.bottom() + 1,
                                 scale.plot.width() + kOverhang, painter.fontMetrics().height()));
    painter.setPen(theme.tokens().text);
    if (!endLabel.isEmpty()) row.draw(scale.pastZone().right(), endLabel, true);
    std::vector<double> places;
    const auto label = [&](WallMillis at, const QString& text) {
        if (row.draw(scale.xOf(at), text, false)) places.push_back(scale.xOf(at));
    };
    painter.setPen(theme.tokens().textSoft);
    // A narrow chart gets more ticks than fit, so that some of them find room.
    constexpr double kWidthMin = 400;
    for (const TimeTick& tick :
         timeTicks(scale.past, std::max(kWidthMin, scale.pastZone().width())))
        label(tick.atMs, tick.label);
    painter.setPen(theme.tokens().predicted);
    for (const TimeTick& tick : timeTicks({1, scale.aheadMs}, kCloser * scale.futureZone().width()))
        label(scale.past.toMs + tick.atMs, u'+' + formatSpan(tick.atMs));
    return places;
}

void paintFutureCurve(QPainter& painter, const Theme& theme, const TimeScale& scale,
                      const FutureCurve& curve, double top)
{
    QPolygonF band;
    QPolygonF median;
    for (const FuturePoint& point : curve) {
        band.append(scale.pointOf(point.wallMs, point.p90, top));
        band.prepend(scale.pointOf(point.wallMs, point.p10, top));
        median.append(scale.pointOf(point.wallMs, point.p50, top));
    }
    painter.save();
    painter.setRenderHint(QPainter::Antialiasing, false);
    painter.setPen(Qt::NoPen);
    painter.setBrush(theme.tokens().band);
    painter.drawPolygon(band);
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setPen(QPen(theme.tokens().predicted, 1.5, Qt::DashLine));
    painter.drawPolyline(median);
    painter.restore();
}

void paintPlannedActions(QPainter& painter, const Theme& theme, const TimeScale& scale,
                         const std::vector<FutureAction>& actions)
{
    painter.setFont(theme.label());
    painter.setPen(QPen(theme.tokens().accent, 1, Qt::DotLine));
    const QRectF zone = scale.futureZone();
    const double height = painter.fontMetrics().height();
    LabelRow row(painter,
                 QRectF(zone.left() + space::kInCard, zone.top() - height, zone.width(), height));
    for (const FutureAction& one : actions) {
        if (one.wallMs > scale.past.toMs + scale.aheadMs) continue;
        const double x = scale.xOf(one.wallMs);
        painter.drawLine(QLineF(x, zone.top(), x, zone.bottom()));
        row.draw(x, actionLabel(one.action), true);
    }
}

const FutureAction* actionNear(const TimeScale& scale, const std::vector<FutureAction>& actions,
                               double x)
{
    constexpr double kNear = 6;
    const auto distance = [&](const FutureAction& one) {
        return std::abs(scale.xOf(one.wallMs) - x);
    };
    const auto nearest = std::ranges::min_element(actions, {}, distance);
    return nearest != actions.end() && distance(*nearest) <= kNear ? &*nearest : nullptr;
}

}  // namespace foreshard::ui
