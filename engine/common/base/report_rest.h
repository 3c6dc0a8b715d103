#pragma once
// slowPace() assumes a fast processor. On a slow or throttled one, reports on thousands of shards
// would still arrive faster than control can read them, so their measured duration limits them too.
#include "engine/common/base/slow_pace.h"

#include <algorithm>
#include <chrono>

namespace foreshard {

// The least time from the end of a report to the next. It is capped, because `duration` may include
// a suspension of the process.
constexpr std::chrono::nanoseconds restAfterReport(std::size_t shards,
                                                   std::chrono::nanoseconds duration)
{
    constexpr std::chrono::nanoseconds kRestMax = std::chrono::seconds(10);
    return slowPace(shards) == 1 ? std::chrono::nanoseconds{0} : std::min(9 * duration, kRestMax);
}

}  // namespace foreshard
