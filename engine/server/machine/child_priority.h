#pragma once
// Heartbeats, elections and commands run in `serve`. On a machine that is short of processor time,
// they must not queue among the dozens of threads of its workers and its predictor.
#include <sched.h>
#include <sys/resource.h>
#include <unistd.h>

namespace foreshard {

// Applies to the calling thread and to those that it starts later. Repeating it changes nothing.
inline void yieldToParentProcess()
{
    constexpr int kNiceness = 5;  // a third of the weight
    ::setpriority(PRIO_PROCESS, 0,
                  ::getpriority(PRIO_PROCESS, static_cast<id_t>(::getppid())) + kNiceness);
}

// A woken thread then waits until the running one pauses, and finds several messages instead of
// one. Its share of the processors stays. Applies as above, unless the operator chose a policy.
inline void avoidWakeUpPreemption()
{
    const sched_param none{};
    if (::sched_getscheduler(0) == SCHED_OTHER) ::sched_setscheduler(0, SCHED_BATCH, &none);
}

}  // namespace foreshard
