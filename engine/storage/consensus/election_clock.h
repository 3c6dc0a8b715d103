#pragma once
// ElectionClock says how long a member waits before it stands for election, and until when it takes
// the leader for alive. Pure.
#include "engine/common/base/split_mix.h"
#include "engine/common/base/time.h"

#include <algorithm>
#include <cstdint>

namespace foreshard {

class ElectionClock {
public:
    ElectionClock(Nanos timeout, std::uint64_t seed) : timeout_(timeout), random_(seed) {}

    Nanos timeout() const { return timeout_; }
    void setTimeout(Nanos timeout) { timeout_ = timeout; }

    void heardLeader(Instant now)
    {
        heard_ = now;
        failed_ = 0;
    }
    // An election began; when it has no outcome, the next one comes later.
    void stood() { ++failed_; }

    // 0: there was no leader yet.
    Nanos silence(Instant now) const { return heard_.nanos == 0 ? Nanos{0} : now - heard_; }
    // One timeout after its last sign and no later, whatever this member's own patience: waiting
    // for that would delay every election.
    bool hearsLeader(Instant now) const { return now - heard_ < timeout_; }
    // Behind a leader one timeout and up to a third more. Without one it is short, and twice as
    // long after each election without an outcome, so that slow disks get to answer.
    Nanos patience(bool leaderKnown)
    {
        const auto third = static_cast<std::uint64_t>(timeout_.count()) / 3;
        const Nanos some{static_cast<std::int64_t>(random_.below(third + 1))};
        if (leaderKnown) return timeout_ + some;
        return (timeout_ / 6 + some) * (1 << std::min(failed_, 5U));
    }

private:
    Nanos timeout_;
    SplitMix64 random_;
    Instant heard_;
    std::uint32_t failed_ = 0;  // elections since a leader was heard
};

}  // namespace foreshard
