#pragma once
// RestTimer schedules the periodic step of Ingest. An idle partition whose sources announce their
// input rests: the step is rare then, and only the step reads. Knows no source. Lives on the edge's
// strand.
#include "engine/common/env/env.h"
#include "engine/connectors/source/arrival_notifier.h"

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
    // Call after each read. True: the edge rests, and leaves the next read to a step.
    bool defersRead()
    {
        rests_ = owesRead_ = period_ > 0ns && strand_.now() - workAt_ >= kRestAfter;
        return rests_;
    }
    // Whether the running step has to read.
    bool takeRead() { return std::exchange(owesRead_, rests_); }

private:
    // The first input of a rest must cause a notice.
    static constexpr Nanos kRestAfter = 2 * ArrivalNotifier::kNoticeEvery;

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
    bool owesRead_ = false;
    std::uint64_t scheduled_ = 0;
    Lifetime lifetime_;
};

}  // namespace foreshard
