#pragma once
// Schedules the periodic tick of a component on its strand. A component may tick rarely while it
// has no work, and ticks at the usual period from the first work on.
#include "engine/common/env/env.h"

namespace foreshard {

class TickTimer {
public:
    static constexpr Nanos kIdleAfter = 2s;
    static constexpr Nanos kIdlePeriod = 400ms;  // well below ControlOptions::silence

    TickTimer(Strand& strand, bool slowsWhenIdle, Strand::Task tick, Nanos idleAfter = kIdleAfter);

    // Schedules one tick, which replaces a pending one.
    void schedule(Nanos period);
    void noteWork();
    bool isIdle() const { return slowsWhenIdle_ && strand_.now() - workAt_ >= idleAfter_; }

private:
    Strand& strand_;
    bool slowsWhenIdle_;
    Strand::Task tick_;
    Nanos idleAfter_;
    Nanos period_{0};
    Instant workAt_;
    bool isSlow_ = false;  // the pending tick
    std::uint64_t scheduled_ = 0;
    Lifetime lifetime_;
};

}  // namespace foreshard
