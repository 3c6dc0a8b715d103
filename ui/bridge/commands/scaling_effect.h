#pragma once
// What autoscaling did within the last day, beside a simulation of the reactive rule on the same
// load. Pure.
#include "engine/common/model/scaling/autoscale.h"

namespace foreshard::ui {

struct ScalingEffect {
    Minute minutes = 0;
    bool forecastActed = false;  // otherwise a difference is only the simulation's error
    // Tenths of node-hours. They are rounded here, so that the displayed figures add up.
    std::int64_t usedTenths = 0;
    std::int64_t reactiveTenths = 0;
    Ppm lateShare = 0;
    Ppm reactiveLateShare = 0;

    std::int64_t savedTenths() const { return reactiveTenths - usedTenths; }
};

ScalingEffect scalingEffectOf(const CapacitySnapshot& capacity);

}  // namespace foreshard::ui
