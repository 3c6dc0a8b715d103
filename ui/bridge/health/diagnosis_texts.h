#pragma once
// The engine's diagnosis in the console's words. Pure, but for the local time zone.
#include "ui/bridge/health/health.h"

namespace foreshard::ui {

struct Remedy {
    QString label;
    Target target = {};
    bool editsSql = false;  // instead of the target
};

// Null if the diagnosis has no finding with that code.
const Finding* findingWith(const ClusterSnapshot& snapshot, std::string_view code);
Remedy remedyOf(const Finding& finding);
// The first one has the diagnosis's sentence.
std::vector<HealthPart> alertPartsOf(const ClusterSnapshot& snapshot);
// "Busy threads: … Of that busy time: functions 94 %, operators 4 %"; empty if unmeasured.
QString timeAccountText(const ClusterSnapshot& snapshot);
// Its causes and its effect.
QString incidentText(const Incident& incident);
// When it began, in local time, and how long it has lasted.
QString incidentSpanText(const Incident& incident);
QString localClockText(WallMillis wallMs);  // 03:12:05

}  // namespace foreshard::ui
