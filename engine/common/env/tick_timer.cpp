#include "engine/common/env/tick_timer.h"

#include <utility>

namespace foreshard {

TickTimer::TickTimer(Strand& strand, bool slowsWhenIdle, Strand::Task tick, Nanos idleAfter)
    : strand_(strand),
      slowsWhenIdle_(slowsWhenIdle),
      tick_(std::move(tick)),
      idleAfter_(idleAfter),
      workAt_(strand.now())
{
}

void TickTimer::schedule(Nanos period)
{
    period_ = period;
    isSlow_ = period < kIdlePeriod && isIdle();
    // Slow ticks fall on multiples of their period, so that the process wakes once for all of them.
    const Nanos slow = period + kIdlePeriod - (Nanos{strand_.now().nanos} + period) % kIdlePeriod;
    strand_.postAfter(isSlow_ ? slow : period, lifetime_.guard([this, number = ++scheduled_] {
        if (number != scheduled_) return;
        isSlow_ = false;
        tick_();
    }));
}

void TickTimer::noteWork()
{
    if (!slowsWhenIdle_) return;
    workAt_ = strand_.now();
    if (isSlow_) schedule(period_);
}

}  // namespace foreshard
