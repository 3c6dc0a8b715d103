#include "engine/server/machine/outage_watch.h"

namespace foreshard {
namespace {

constexpr Nanos kOutageFrom = 10s;
constexpr Nanos kHandOnAgain = 500ms;

}  // namespace

void OutageWatch::leaderHeard(Instant now)
{
    leaderHeard_ = now;
    waitsSince_ = Instant{};
}

OutageWatch::Step OutageWatch::next(Instant now)
{
    const Instant heard = leaderHeard_;
    if (heard != Instant{} && now - heard < kOutageFrom) return Step::kLead;
    const Instant since = waitsSince_;
    if (since == Instant{}) {
        waitsSince_ = now;
        return Step::kBeginToWait;
    }
    if (now - since >= kLateComers) return Step::kLead;
    if (now - handedOn_ < kHandOnAgain) return Step::kWait;
    handedOn_ = now;
    return Step::kHandOn;
}

}  // namespace foreshard
