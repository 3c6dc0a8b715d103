#pragma once
// The units of capacity control. Demand is load in usable nodes; NaN is a gap. Pure.
#include "engine/common/model/capacity.h"

#include <algorithm>
#include <cstddef>
#include <span>

namespace foreshard {

inline constexpr std::int64_t kCapacityMinuteMs = 60'000;

// The utilisation target. The rest of a node absorbs what a mean over a minute and over all nodes
// hides: short bursts, uneven shards and checkpoints.
inline constexpr double kUsableNodeShare = 0.85;

// The nodes that the minute's load occupies; NaN for a missing minute.
double demandOf(const MinuteLoad& minute);

// Rounded up, and within the limits.
inline int wholeNodes(double nodes, const CapacityTerms& terms)
{
    const double allowed = std::min(std::max(static_cast<double>(terms.minNodes), nodes),
                                    static_cast<double>(terms.maxNodes));
    const int whole = static_cast<int>(allowed);
    return whole + (allowed > whole ? 1 : 0);
}

// Ignores gaps.
double meanLoadOf(std::span<const double> loads);
// Rounded, and at least one.
std::size_t stepsIn(Minute minutes, int stepMinutes);
// Rounded up, and at most a day.
std::size_t leadStepsOf(const CapacityTerms& terms, int stepMinutes);

}  // namespace foreshard
