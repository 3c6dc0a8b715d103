#pragma once
// Decides whether capacity follows the forecast. The gate replays the reactive rule and the
// forecast rule over the stored days, each tuned to the lateness target, and compares their
// node-hours. Pure.
#include "engine/forecast/capacity/forecast/lead_forecaster.h"
#include "engine/forecast/capacity/rule_replay.h"

namespace foreshard {

struct GateVerdict {
    CapacityGate gate = CapacityGate::kShortHistory;
    std::size_t model = kLinearModel;  // the one that needed fewer node-hours
    RuleSetting forecast;
    RuleSetting reactive;
    double savedShare = 0;
    Minute replayedMinutes = 0;
};

// How often a verdict is renewed.
inline constexpr Minute kGateReviewMinutes = 360;
// How often an open gate is checked in between.
inline constexpr Minute kGateCheckMinutes = 60;

// Uses at most the last kLoadHistoryMinutes of the record.
GateVerdict judgeOutcomes(const ForecastRecord& record, const CapacityTerms& terms);
// Closes the gate if, within the last kGateReviewMinutes, the forecast rule made more work late
// than the reactive rule, by more than the target allows in a day.
GateVerdict checkLateness(GateVerdict verdict, const ForecastRecord& record,
                          const CapacityTerms& terms);
TunedRule tuneForecastRule(const ReplayPeriod& period, std::span<const double> peaks);

}  // namespace foreshard
