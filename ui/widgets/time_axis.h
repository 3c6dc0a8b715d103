#pragma once
// What all charts over time share: the labels of the axis, outages, and the "now" line.
#include "ui/bridge/health/outages.h"
#include "ui/theme/theme.h"

#include <QRectF>

#include <vector>

class QPainter;

namespace foreshard::ui {

struct TimeTick {
    WallMillis atMs = 0;
    QString label;
};
// Round times in UTC, far enough apart for their labels on an axis of `width` pixels.
std::vector<TimeTick> timeTicks(WallRange range, double width);
// "10:31:04", with the date if `at` is not on the day of `nowMs`.
QString momentText(WallMillis at, WallMillis nowMs);

// Covers each outage with a hatched, labelled box. `plot` spans `range`. Call after the data is
// painted.
void paintOutages(QPainter& painter, const Theme& theme, const QRectF& plot, WallRange range,
                  const std::vector<Outage>& outages);
// Tints the part of a plot that lies in the future, and draws the "now" line at its left edge.
void paintFutureZone(QPainter& painter, const Theme& theme, const QRectF& zone);

}  // namespace foreshard::ui
