#pragma once
// For threads that copy or verify checkpoints. A record passes through some twenty threads, and on
// a busy machine each of them would wait for its turn among these.
#include <unistd.h>

namespace foreshard {

// Permanently lowers the calling thread's priority. On a saturated machine, the thread still gets
// a sixth of the CPU time of a normal thread.
inline void useBackgroundPriority()
{
    constexpr int kNiceness = 8;
    [[maybe_unused]] const int reached = ::nice(kNiceness);
}

}  // namespace foreshard
