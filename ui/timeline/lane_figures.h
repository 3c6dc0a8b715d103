#pragma once
// The columns of figures beside the name of a timeline row.
#include "ui/timeline/timeline_painter.h"

namespace foreshard::ui {

void drawLaneFigures(QPainter& painter, const QRectF& row, const QString& forecast,
                     const QString& replay);
// Draws the number of a group's shards. A folded group of a live job gets its shortest interval and
// the sums of its forecasts and replays instead. Returns the part of `label` that stays free.
QRectF drawGroupFigures(QPainter& painter, QRectF label, const TimelineScene& scene,
                        const TimelineRow& head, bool isLive);

}  // namespace foreshard::ui
