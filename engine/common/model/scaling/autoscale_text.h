#pragma once
// The wording that events, command replies and reports use for capacity control.
#include "engine/common/model/scaling/autoscale.h"

#include <string>

namespace foreshard {

std::string capacityTimeText(std::int64_t ms);  // "2026-11-22 20:00:00"
std::string capacitySpanText(std::int64_t ms);  // "1.5 min"
// `kind`: "capacity" or "shard". The loads are in nodes.
std::string ignoredForecastText(const std::string& kind, double forecast, double measured);
std::string nodeCountText(std::uint32_t nodes);  // "1 node"

std::string describe(const AutoscaleSettings& settings);
std::string describe(const LoadExpectation& expectation);
// Whether capacity follows the forecast, and why.
std::string describe(const CapacityAdvice& advice);
// The decision and its inputs.
std::string describe(const CapacityAction& action);
// When the action was forecast, taken and complete, and when the load came.
std::string timelineOf(const CapacityAction& action);

}  // namespace foreshard
