#pragma once
// For threads that copy or verify checkpoints. A record passes through some twenty threads, and on
// a busy machine each of them would wait for its turn among these.
#include <unistd.h>

namespace foreshard {

// Of the calling thread, for good. On a saturated machine it still gets a sixth of a usual share.
inline void useBackgroundPriority()
{
    constexpr int kNiceness = 8;
    [[maybe_unused]] const int reached = ::nice(kNiceness);
}

}  // namespace foreshard
