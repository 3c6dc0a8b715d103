#pragma once
// EdgeClock finds by how much the leader's monotonic clock is ahead of this machine's, so that a
// node can measure latencies from the times in its frames. Of the answers of the last seconds the
// fastest counts, and is wrong by half its round trip at most (Cristian, 1989). Nothing but figures
// depends on it. Pure.
#include "engine/common/base/time.h"

#include <optional>

namespace foreshard {

class EdgeClock {
public:
    // An answer came `now` to what was asked at `sent`; the leader's clock said `there`.
    Nanos heard(Instant sent, Instant there, Instant now);

private:
    struct Sample {
        Instant at;
        Nanos roundTrip{0};
        Nanos ahead{0};
    };
    std::optional<Sample> best_;
};

}  // namespace foreshard
