#pragma once
// Models of other autoscalers, for comparison in the capacity benchmark. Pure.
#include "engine/forecast/capacity/study/rule_replay.h"

#include <vector>

namespace foreshard {

// One setting of a policy. The headroom is left open.
using RivalRule = std::function<FluidTotals(const ReplayPeriod& period, double headroom)>;

// A constant number of nodes.
RivalRule fixedRule();
// Like Flink's autoscaler, but rescaling causes no downtime. The first has Flink's defaults.
std::vector<RivalRule> flinkRules();
// Like the Kubernetes Horizontal Pod Autoscaler on CPU use, with several stabilisation windows.
std::vector<RivalRule> hpaRules();
// Knows the true peak within the lead.
std::vector<RivalRule> oracleRules();

// With the default target utilisation too: 70 % for Flink, and 80 % for the HPA.
FluidTotals replayFlinkDefaults(const ReplayPeriod& period);
FluidTotals replayHpaDefaults(const ReplayPeriod& period);

}  // namespace foreshard
