#pragma once
// Turns a load series into the ticks that a running engine would measure for one shard. A published
// trace has smooth totals only. A shard sees whole records of several costs, reader stalls, a cost
// estimate that drifts, and lasting level shifts when a key becomes hot. Pure.
#include "engine/common/model/load.h"

#include <cstdint>
#include <vector>

namespace foreshard {

// Replays part of `series`. The seed selects the part, the speed, the record rate and the
// disturbances. Negative values count as 0. REQUIRES: `series` is not empty.
std::vector<ShardTick> replayAsShard(const std::vector<double>& series, std::size_t ticks,
                                     std::uint64_t seed);

}  // namespace foreshard
