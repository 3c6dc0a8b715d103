#include "engine/cluster/membership/edge_clock.h"

namespace foreshard {
namespace {

// Clocks drift apart by less than a millisecond in this time.
constexpr Nanos kGoodFor = 10s;
constexpr Instant kNoClockSays{std::int64_t{1} << 60};

}  // namespace

Nanos EdgeClock::heard(Instant sent, Instant there, Instant now)
{
    const bool possible =
        Instant{} <= sent && sent <= now && Instant{} <= there && there < kNoClockSays;
    if (possible && (!best_ || now - sent <= best_->roundTrip || now - best_->at > kGoodFor))
        best_ = Sample{now, now - sent, (there - sent) - (now - sent) / 2};
    return best_ ? best_->ahead : Nanos{0};
}

}  // namespace foreshard
