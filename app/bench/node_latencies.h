#pragma once
// The latencies of some nodes, from one moment to another.
#include "engine/server/host/engine_host.h"
#include "engine/common/base/latency_histogram.h"

#include <cstdint>
#include <vector>

namespace foreshard {

using LatencyCounts = std::vector<std::uint64_t>;

// What the nodes have measured, added up; of one that was not started again it only grows.
LatencyCounts latencies(EngineHost& host, const std::vector<NodeId>& nodes);
LatencyHistogram since(LatencyCounts now, const LatencyCounts& before);

}  // namespace foreshard
