#pragma once
// What capacity control observes at one tick. Times and work are on the capacity clock, and loads
// are in nodes.
#include "engine/common/model/scaling/autoscale.h"
#include "engine/forecast/capacity/capacity_rule.h"

#include <algorithm>
#include <cstdint>

namespace foreshard {

struct CapacityInputs {
    std::int64_t nowMs = 0;
    std::int64_t steadyMs = 0;  // runs at the same speed, but never jumps
    double speed = 1;
    double load = 0;
    double knownWork = 0;  // node-seconds
    std::uint32_t live = 0;
    std::uint32_t starting = 0;
    std::uint32_t draining = 0;
    std::int64_t leadMs = 0;    // 0: not measured by this control
    std::uint64_t records = 0;  // applied since the previous tick
    std::uint64_t lateRecords = 0;
    std::uint64_t historyRevision = 0;  // see LoadArchive

    std::uint32_t ordered() const { return live + starting; }
    std::uint32_t paidFor() const { return live + starting + draining; }
};

inline double nodesOfLoad(Ppm load) { return std::max(0.0, static_cast<double>(load) / kOneNode); }

// Saturates, because Ppm holds about 2100 nodes.
inline Ppm loadOfNodes(double nodes)
{
    return static_cast<Ppm>(std::clamp(nodes, 0.0, 2000.0) * kOneNode);
}

}  // namespace foreshard
