#pragma once
// The contents of the Forecast page's chart. Pure.
#include "ui/widgets/forecast_scene.h"

namespace foreshard::ui {

// The job's load and capacity on the capacity clock.
ForecastScene capacityScene(const ClusterSnapshot& now, std::int64_t pastMs, std::int64_t aheadMs);
// Failures, declared events, scaling, proposals and moves, in wall time. Changes of the node count
// in one direction within `mergeMs` of the capacity clock become one mark.
std::vector<ForecastMark> forecastMarks(const ClusterSnapshot& now, std::int64_t mergeMs = 0);
// A node count as a value of a SceneLine; 0 is a gap.
Ppm capacityValue(std::uint32_t nodes);

}  // namespace foreshard::ui
