#pragma once
// Compares capacity policies on a trace. Each policy's settings are chosen before the scored part.
// On the scored part only its headroom is varied, so that all are compared at equal lateness. Pure.
#include "engine/forecast/capacity/forecast/outcome_gate.h"
#include "engine/forecast/capacity/study/forecast_run.h"

#include <string>
#include <vector>

namespace foreshard {

struct PolicyScore {
    std::string name;
    double nodeHours = 0;  // at the lateness target; infinite if no headroom meets the target
    double startsPerDay = 0;
    double lateShareAtBaseline = 0;  // with the node-hours of the best policy without a forecast
};

// A rule exactly as the engine runs it: regularly retuned, with no headroom chosen in hindsight.
struct UnattendedScore {
    double nodeHours = 0;
    double lateShare = 0;
};

struct CapacityStudy {
    // fixed, flink, flink_tuned, hpa, reactive, forecast, oracle
    std::vector<PolicyScore> policies;
    std::vector<PolicyScore> models;  // linear and network, without the gate
    PolicyScore baseline;             // the best policy without a forecast
    GateVerdict verdict;              // at the start of the scored part
    double openShare = 0;             // of the scored part
    UnattendedScore unattendedReactive;
    UnattendedScore unattendedForecast;
};

CapacityStudy studyCapacity(const ForecastRun& run, const CapacityTerms& terms);

}  // namespace foreshard
