#pragma once
// What a plan is expected to do.
#include "engine/common/base/ids.h"
#include "engine/common/model/load.h"

#include <cstdint>
#include <vector>

namespace foreshard {

struct NodeForecast {
    NodeId node;
    Ppm before = 0;  // predicted load
    Ppm after = 0;
    Ppm afterP10 = 0;
    Ppm afterP90 = 0;
};
struct PlanForecast {
    std::uint32_t steps = 0;          // 0: the command changes no shard
    std::vector<NodeForecast> nodes;  // whose load changes
    std::uint64_t bytes = 0;          // of state that other nodes load
    std::uint64_t records = 0;        // that they apply again behind it
    std::uint32_t pauseMs = 0;        // of each shard
    std::uint32_t durationMs = 0;
};

}  // namespace foreshard
