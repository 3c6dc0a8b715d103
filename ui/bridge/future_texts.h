#pragma once
// The forecast and its savings in words. Pure.
#include "engine/common/model/snapshot.h"

#include <QString>

namespace foreshard::ui {

QString nodeLoadText(Ppm load);            // 2.4 nodes, 35 % of a node
QString clockMinuteText(std::int64_t ms);  // 18:30
QString roundedSpanText(std::int64_t ms);  // 40 s, 35 min, 2 h 10 min
QString tenthsText(double value);          // 2.4, 120
QString plannedText(const PlannedAction& action);

// One sentence on the load that comes next.
QString nextExpectedText(const ClusterSnapshot& now);
// What the engine will do about that load, or when the long forecast starts.
QString nextActionText(const ClusterSnapshot& now);

struct PredictionSavings {
    QString figure;  // "12 000 fewer late records"
    QString detail;  // the other side of the trade, or why there is no figure
    bool estimated = false;
    bool gain = false;
};
PredictionSavings savingsOf(const ClusterSnapshot& now);
// The figure and its detail as running text.
QString savedText(const ClusterSnapshot& now);

}  // namespace foreshard::ui
