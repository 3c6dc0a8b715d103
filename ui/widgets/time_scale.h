#pragma once
// TimeScale maps time to a horizontal axis. The forecast reaches seconds or a day ahead whatever
// range is chosen, so the future takes a fixed share of the axis and has its own scale.
#include "ui/bridge/future_picture.h"
#include "ui/widgets/time_axis.h"

#include <QPolygonF>

namespace foreshard::ui {

class EngineBridge;

struct TimeScale {
    WallRange past;
    WallMillis aheadMs = 0;  // 0: the axis ends with `past`
    QRectF plot = {};

    QRectF pastZone() const;
    QRectF futureZone() const;
    double xOf(WallMillis at) const;
    WallMillis timeAt(double x) const;  // clamped to the axis
    // On a vertical axis from 0 to `top`, clamped.
    QPointF pointOf(WallMillis at, double value, double top) const;
};

// How far the engine forecasts; 0 unless it is running and connected.
WallMillis forecastAheadMs(const EngineBridge& bridge);

// Labels below the plot: times of day, `endLabel` at the end of the past, and "+2 h" in the future.
// Returns the positions of the labelled times.
std::vector<double> paintTimeLabels(QPainter& painter, const Theme& theme, const TimeScale& scale,
                                    const QString& endLabel);
// The median, dashed, in its p10 to p90 band. `top` is the load at the top of the plot.
void paintFutureCurve(QPainter& painter, const Theme& theme, const TimeScale& scale,
                      const FutureCurve& curve, double top);
// A line at each action, and above the plot its label where there is room.
void paintPlannedActions(QPainter& painter, const Theme& theme, const TimeScale& scale,
                         const std::vector<FutureAction>& actions);
// Null if no action is within a few pixels of `x`.
const FutureAction* actionNear(const TimeScale& scale, const std::vector<FutureAction>& actions,
                               double x);

}  // namespace foreshard::ui
