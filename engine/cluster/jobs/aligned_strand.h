#pragma once
// AlignedStrand gives the short timers of all jobs on a machine the same phase, so that their ticks
// and reports wake each thread once instead of once for each job. Pure.
#include "engine/common/env/env.h"

namespace foreshard {

class AlignedStrand final : public Strand {
public:
    // `inner` runs the tasks, and outlives this object.
    explicit AlignedStrand(Strand& inner) : inner_(inner) {}

    Instant now() const override { return inner_.now(); }
    WallMillis wallNow() const override { return inner_.wallNow(); }
    void post(Task task) override { inner_.post(std::move(task)); }
    // A short delay ends at the nearest multiple of itself, so a repeated one keeps its period.
    void postAfter(Nanos delay, Task task) override
    {
        if (delay >= 100ms && delay <= 500ms)
            delay += delay / 2 - (now() - Instant{} + delay / 2) % delay;
        inner_.postAfter(delay, std::move(task));
    }
    void spend(Nanos cost, bool busy) override { inner_.spend(cost, busy); }
    Nanos used() const override { return inner_.used(); }

private:
    Strand& inner_;
};

}  // namespace foreshard
