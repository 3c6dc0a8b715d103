#pragma once
// RestTimer schedules the periodic step of Ingest. While an edge waits for a notice of input, only
// that step reads. An idle partition also rests: the step is rare then. Knows no source. Lives on
// the edge's strand.
#include "engine/common/env/env.h"

#include <utility>

namespace foreshard {

class RestTimer {
public:
    RestTimer(Strand& strand, Strand::Task step) : strand_(strand), step_(std::move(step)) {}

    // `period` is that of the steps during a rest.
    void allowRests(Nanos period)
    {
        period_ = period;
        workAt_ = strand_.now();
    }
    // Schedules one step, which replaces a pending one. During a rest it coincides with the idle
    // ticks of the process, which saves wake-ups.
    void schedule(Nanos usual)
    {
        post(rests_ ? period_ - Nanos{strand_.now().nanos} % period_ : usual);
    }
    // Ends a rest with an immediate step, and prevents the next rest for a while.
    void noteWork()
    {
        workAt_ = strand_.now();
        if (std::exchange(rests_, false)) post(0ns);
    }
    // A waiting edge gets an immediate step.
    void noteInput()
    {
        hasInput_ = true;
        workAt_ = strand_.now();
        rests_ = false;
        if (owesRead_) post(0ns);
    }
    // Call after each read. `mayWait`: the read was empty, and new input will be announced. True:
    // the next read follows a notice or a step.
    bool defersRead(bool mayWait)
    {
        // The input may have arrived just after the read.
        owesRead_ = !std::exchange(hasInput_, false) && mayWait;
        rests_ = owesRead_ && period_ > 0ns && strand_.now() - workAt_ >= kRestAfter;
        return owesRead_;
    }
    // Whether the running step has to read.
    bool takeRead()
    {
        if (owesRead_) hasInput_ = false;
        return std::exchange(owesRead_, false);
    }

private:
    static constexpr Nanos kRestAfter = 2s;

    void post(Nanos delay)
    {
        strand_.postAfter(delay, lifetime_.guard([this, number = ++scheduled_] {
            if (number == scheduled_) step_();
        }));
    }

    Strand& strand_;
    Strand::Task step_;
    Nanos period_{0};
    Instant workAt_;
    bool rests_ = false;
    bool hasInput_ = false;
    bool owesRead_ = false;
    std::uint64_t scheduled_ = 0;
    Lifetime lifetime_;
};

}  // namespace foreshard
