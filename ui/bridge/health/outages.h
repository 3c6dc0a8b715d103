#pragma once
// Questions about the outages of a history. Lists are ordered and do not overlap. Pure.
#include "engine/common/model/status/history_period.h"

#include <QString>

#include <deque>
#include <vector>

namespace foreshard::ui {

// Null if the engine was recording at that time.
const Outage* outageAt(const std::vector<Outage>& outages, WallMillis at);
// True if a chart must not connect the samples at these two times.
bool crossesOutage(const std::vector<Outage>& outages, WallMillis fromMs, WallMillis toMs);
// "Engine down for 9.0 s"
QString outageText(const Outage& outage);

// Joins what the engine has recorded with what the console knows. The engine's outages take
// precedence, and each outage shrinks to its longest part without `samples`.
std::vector<Outage> mergedOutages(const std::vector<Outage>& stored,
                                  const std::vector<Outage>& known,
                                  const std::deque<ClusterSample>& samples);

}  // namespace foreshard::ui
