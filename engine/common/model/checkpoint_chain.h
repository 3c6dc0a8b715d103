#pragma once
// When a chain of delta checkpoints is followed by a full one. Pure.
#include <algorithm>
#include <cstdint>

namespace foreshard {

// Bounds how much a restore reads.
inline constexpr std::uint32_t kChainDeltas = 16;
// A full checkpoint of this size is expensive. It waits until the deltas add up to half of it, or
// for kChainDeltasOfLarge.
inline constexpr std::uint64_t kLargeCheckpointBytes = 4U << 20U;
inline constexpr std::uint32_t kChainDeltasOfLarge = 64;

// `deltaBytes`: the mean of one delta.
inline double deltasPerChain(double fullBytes, double deltaBytes)
{
    if (fullBytes < kLargeCheckpointBytes) return kChainDeltas;
    return std::clamp<double>(fullBytes / 2 / std::max(deltaBytes, 1.0), kChainDeltas,
                              kChainDeltasOfLarge);
}

}  // namespace foreshard
