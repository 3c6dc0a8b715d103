#pragma once
// FollowPace decides when the target of a move copies the partition log into its buffer boxes, and
// when it is close enough to take over. What it lacks then is read during the pause. Pure.
#include "engine/common/base/time.h"

namespace foreshard {

class FollowPace {
public:
    static constexpr Nanos kShortPass = 200ms;
    // A target that comes no closer takes over all the same, and its restore names any error.
    static constexpr int kPassesMax = 5;
    // A pass would delay the claim that the coordinator is about to grant.
    static constexpr Nanos kRestWhenReady = 1s;

    bool isDue(Instant now) const { return now >= next_; }
    // True: report that the target is ready.
    bool passed(Instant began, Instant now, bool succeeded)
    {
        if ((!succeeded || now - began > kShortPass) && ++passes_ < kPassesMax) return false;
        next_ = now + kRestWhenReady;
        return true;
    }

private:
    Instant next_;
    int passes_ = 0;
};

}  // namespace foreshard
