#pragma once
// Compares capacity policies on a trace. Unattended, each policy runs as it would in a job. With
// hindsight, its headroom is also varied on the scored part, so that all are compared at equal
// lateness. Pure.
#include "engine/forecast/capacity/forecast/outcome_gate.h"
#include "engine/forecast/capacity/study/forecast_run.h"

#include <string>
#include <vector>

namespace foreshard {

struct UnattendedScore {
    std::string name;
    double nodeHours = 0;
    double lateShare = 0;
    // Node-hours per hour of demand, plus a fifth for each percentage point of lateness above the
    // target.
    double score = 0;
    double startsPerDay = 0;
    std::vector<int> nodes = {};  // live in each step of the trace; only for Foreshard's policies
};

struct PolicyScore {
    std::string name;
    double nodeHours = 0;  // at the lateness target; infinite if no headroom meets the target
    double startsPerDay = 0;
    double lateShareAtBaseline = 0;  // with the node-hours of the best policy without a forecast
};

struct CapacityStudy {
    std::vector<UnattendedScore> unattended;  // forecast, reactive, flink, hpa
    // fixed, flink, flink_tuned, hpa, reactive, forecast, oracle
    std::vector<PolicyScore> policies;
    std::vector<PolicyScore> models;  // linear and network, without the gate
    PolicyScore baseline;             // the best policy without a forecast
    GateVerdict verdict;              // at the start of the scored part
    double openShare = 0;             // of the scored part
};

CapacityStudy studyCapacity(const ForecastRun& run, const CapacityTerms& terms);

}  // namespace foreshard
