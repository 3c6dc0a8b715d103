#pragma once
// The typical durations of a failover's steps, for recovery estimates.
#include <cstdint>

namespace foreshard {

// Until a lost machine's partitions have new owners. An election runs during the detection.
inline constexpr std::int64_t kMachineLossMs = 1300;
inline constexpr std::int64_t kWorkerStartMs = 400;

}  // namespace foreshard
