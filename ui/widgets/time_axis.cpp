#include "ui/widgets/time_axis.h"

#include "ui/theme/formatting.h"

#include <QDateTime>
#include <QLocale>
#include <QPainter>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr WallMillis kAxisDayMs = 86'400'000;

WallMillis tickStepMs(WallRange range, double width)
{
    constexpr double kLabelRoom = 90;
    const double least = static_cast<double>(range.lengthMs()) * kLabelRoom / std::max(width, 1.0);
    for (const WallMillis seconds :
         {1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10'800, 21'600, 43'200})
        if (static_cast<double>(seconds) * 1000 >= least) return seconds * 1000;
    return (static_cast<WallMillis>(least) / kAxisDayMs + 1) * kAxisDayMs;
}

QString dayText(WallMillis at)
{
    return QLocale().toString(QDateTime::fromMSecsSinceEpoch(at, Qt::UTC).date(), u"d MMM");
}

}  // namespace

std::vector<TimeTick> timeTicks(WallRange range, double width)
{
    const WallMillis step = tickStepMs(range, width);
    std::vector<TimeTick> ticks;
    for (WallMillis at = (range.fromMs + step - 1) / step * step; at <= range.toMs; at += step) {
        const int digits = step < 60'000 ? 8 : 5;
        ticks.push_back({at, at % kAxisDayMs == 0 ? dayText(at) : formatTime(at).left(digits)});
    }
    return ticks;
}

QString momentText(WallMillis at, WallMillis nowMs)
{
    QString time = formatTime(at).left(8);
    if (at / kAxisDayMs != nowMs / kAxisDayMs) time.prepend(dayText(at) + u' ');
    return time;
}

void paintOutages(QPainter& painter, const Theme& theme, const QRectF& plot, WallRange range,
                  const std::vector<Outage>& outages)
{
    constexpr double kNarrowest = 3;
    if (range.lengthMs() <= 0 || !crossesOutage(outages, range.fromMs, range.toMs)) return;
    const Tokens& tokens = theme.tokens();
    const auto xOf = [&](WallMillis at) {
        const auto passed =
            static_cast<double>(std::clamp(at, range.fromMs, range.toMs) - range.fromMs);
        return plot.left() + plot.width() * passed / static_cast<double>(range.lengthMs());
    };
    std::vector<std::pair<QRectF, const Outage*>> gaps;
    for (const Outage& one : outages) {
        if (one.toMs <= range.fromMs || one.fromMs >= range.toMs) continue;
        const double width = std::max(kNarrowest, xOf(one.toMs) - xOf(one.fromMs));
        const QRectF box(xOf(one.fromMs), plot.top(), width, plot.height());
        painter.fillRect(box, tokens.surface3);
        painter.fillRect(box, QBrush(tokens.textFaint, Qt::BDiagPattern));
        gaps.emplace_back(box, &one);
    }
    // Where labels would overlap, the longer outage gets one.
    std::ranges::stable_sort(gaps, {}, [](const auto& gap) { return -gap.first.width(); });
    painter.save();
    painter.setFont(theme.label());
    painter.setPen(tokens.text);
    std::vector<QRectF> labels;
    for (const auto& [box, outage] : gaps) {
        const QString text = outageText(*outage);
        QRectF label(0, plot.top(), painter.fontMetrics().horizontalAdvance(text) + space::kInCard,
                     painter.fontMetrics().height());
        const double centred = box.center().x() - label.width() / 2;
        label.moveLeft(std::max(plot.left(), std::min(centred, plot.right() - label.width())));
        if (std::ranges::any_of(labels, [&](const QRectF& one) { return one.intersects(label); }))
            continue;
        painter.fillRect(label, tokens.surface3);
        painter.drawText(label, Qt::AlignCenter, text);
        labels.push_back(label);
    }
    painter.restore();
}

void paintFutureZone(QPainter& painter, const Theme& theme, const QRectF& zone)
{
    QColor tint = theme.tokens().predicted;
    tint.setAlphaF(0.07F);
    painter.fillRect(zone.toRect(), tint);
    painter.fillRect(QRectF(zone.left(), zone.top(), 1, zone.height()).toRect(),
                     theme.tokens().textSoft);
}

}  // namespace foreshard::ui
