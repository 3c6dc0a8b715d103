#pragma once
// Orders checkpoint intervals by load across all nodes. Each node has its own replay budget, so a
// busy shard on a quiet node would otherwise checkpoint less often than a quiet shard on a busy
// node. Pure.
#include <cstdint>
#include <vector>

namespace foreshard {

struct IntervalCandidate {
    double load = 0;
    std::uint32_t wantedMs = 0;    // for the recovery target of the shard's own node
    std::uint32_t shortestMs = 0;  // that its node can afford for the order; at most wantedMs
    std::uint32_t currentMs = 0;   // kept if it is in order and within a quarter; 0: none
};

inline constexpr std::uint32_t kTargetIntervalMinMs = 50;

// One interval per candidate. As far as shortestMs permits, no shard has a longer interval than a
// shard with less load, and a quarter more load gives an interval that is at least a tenth shorter.
// Shards at `longestMs` constrain no others.
std::vector<std::uint32_t> orderIntervals(const std::vector<IntervalCandidate>& candidates,
                                          std::uint32_t longestMs);

}  // namespace foreshard
