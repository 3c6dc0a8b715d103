#pragma once
// The large cluster of scale_run.h as a partitioned cluster: every partition has its own machine
// and reading edge, and three more machines keep the control log.
#include "engine/simulation/scale_run.h"

namespace foreshard::sim {

// REQUIRES: the options are in range, with at least two partitions.
Result<ScaleReport> simulatePartitionsAtScale(const ScaleOptions& options);

}  // namespace foreshard::sim
