#pragma once
#include <cstdint>

namespace foreshard {

// Without retention flags, a partition's log and its worker's cache each keep so much of the input
// that recovery does not need.
inline constexpr std::uint64_t kDefaultHistoryBytes = 256U << 20U;
// The local copy of a partition's log entries and shuffle messages has at most so many segments.
inline constexpr std::uint64_t kCopySegmentsMax = 256;

}  // namespace foreshard
