#pragma once
// The forecast and its savings in words. Pure.
#include "engine/common/model/status/snapshot.h"

#include <QString>

namespace foreshard::ui {

QString nodeLoadText(Ppm load);            // 2.4 nodes, 35 % of a node
QString clockMinuteText(std::int64_t ms);  // 18:30
QString roundedSpanText(std::int64_t ms);  // 40 s, 35 min, 2 h 10 min
QString tenthsText(double value);          // 2.4, 120
QString fineRateText(double perSecond);    // 0.021 rec/s, 12 400 rec/s
QString nodeHoursText(std::int64_t tenths);
// Marks a figure that is not measured.
inline constexpr QChar kEstimateSign{0x2248};
QString estimateText(const QString& figure);
QString plannedText(const PlannedAction& action);

// One sentence on the load that comes next.
QString nextLoadText(const ClusterSnapshot& now);
// The same in records per second, if the engine forecasts those.
QString nextExpectedText(const ClusterSnapshot& now);
// What the engine will do about that load, or when the long forecast starts.
QString nextActionText(const ClusterSnapshot& now);

// What autoscaling has gained or lost by the forecast, or why there is no figure.
QString savedText(const ClusterSnapshot& now);

}  // namespace foreshard::ui
