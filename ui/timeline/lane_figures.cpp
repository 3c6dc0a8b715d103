#include "ui/timeline/lane_figures.h"

#include "ui/theme/formatting.h"

#include <QPainter>

#include <algorithm>

namespace foreshard::ui {
namespace {

std::optional<TimelineLane> foldedTotal(const TimelineScene& scene, const TimelineRow& head)
{
    std::optional<TimelineLane> total;
    for (const std::size_t member : head.members) {
        const TimelineLane& lane = scene.lanes()[member];
        if (!head.folded || !lane.state) continue;
        if (!total) total.emplace().intervalMs = lane.intervalMs;
        total->intervalMs = std::min(total->intervalMs, lane.intervalMs);
        total->predicted = clampPpm(static_cast<double>(total->predicted) + lane.predicted);
        total->bufferedRecords += lane.bufferedRecords;
    }
    return total;
}

}  // namespace

void drawLaneFigures(QPainter& painter, const QRectF& row, const QString& forecast,
                     const QString& replay)
{
    QRectF cell(timeline_size::kNameColumns - 8, row.top(), timeline_size::kFigure, row.height());
    painter.drawText(cell, Qt::AlignRight | Qt::AlignVCenter, forecast);
    cell.translate(timeline_size::kFigure, 0);
    painter.drawText(cell, Qt::AlignRight | Qt::AlignVCenter | Qt::TextDontClip, replay);
}

QRectF drawGroupFigures(QPainter& painter, QRectF label, const TimelineScene& scene,
                        const TimelineRow& head, bool isLive)
{
    QString text = head.members.size() == 1 ? QObject::tr("1 shard")
                                            : QObject::tr("%1 shards").arg(head.members.size());
    if (const std::optional<TimelineLane> total = foldedTotal(scene, head); total && isLive) {
        text = formatInterval(total->intervalMs);
        label.setRight(timeline_size::kNameColumns - 8);
        drawLaneFigures(painter, label, formatPercent(total->predicted),
                        formatCount(total->bufferedRecords));
    }
    painter.drawText(label, Qt::AlignRight | Qt::AlignVCenter, text);
    return label.adjusted(0, 0, -painter.fontMetrics().horizontalAdvance(text) - 6, 0);
}

}  // namespace foreshard::ui
