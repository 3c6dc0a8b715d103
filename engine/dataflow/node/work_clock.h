#pragma once
// WorkClock splits the time that a strand uses among what it was used for.
#include "engine/common/env/env.h"

#include <utility>

namespace foreshard {

class WorkClock {
public:
    // Borrows `strand`.
    explicit WorkClock(const Strand& strand) : strand_(strand), last_(strand.used()) {}

    // What the strand has used since the last call.
    Nanos lap()
    {
        const Nanos used = strand_.used();
        return used - std::exchange(last_, used);
    }
    // What was used since then is nobody's, but for `open`, which is part of the next lap.
    void resume(Nanos open) { last_ = strand_.used() - open; }

private:
    const Strand& strand_;
    Nanos last_;
};

}  // namespace foreshard
