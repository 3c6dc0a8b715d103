#pragma once
// Names the work that a job spends its time on, and what would reduce it. Pure.
#include "engine/server/diagnosis/flow_trend.h"

#include <span>

namespace foreshard {

// For a job that is behind, although no fault stops it. The caller sets the severity and the time.
Finding causeOfLag(const ClusterSnapshot& status, const FlowTrend& trend);
// For a job that keeps up: its state exceeds the memory, and that takes much of its time.
std::optional<Finding> expensiveSpilling(const ClusterSnapshot& status, bool isBehind);
std::optional<Finding> starvedMachine(std::span<const TimeShare> time);
// For the commands in advice: " --job NAME", or nothing for a job without a name.
std::string jobFlagOf(const ClusterSnapshot& status);

}  // namespace foreshard
