#pragma once
// OutageWatch says when an edge that was elected leaves the lead to the one that led last. A long
// time without a leader is no failover: most machines were down, and JetStream, which does not
// sync, may have lost what only that edge's disk has. Time arrives with each call.
#include "engine/common/base/time.h"

#include <atomic>
#include <cstdint>

namespace foreshard {

class OutageWatch {
public:
    static constexpr Nanos kLateComers = 30s;  // are waited for

    enum class Step : std::uint8_t {
        kLead,
        kBeginToWait,
        kWait,
        kHandOn
    };

    // Any thread.
    void leaderHeard(Instant now);
    // For an edge that is elected and has not led last; again and again, on one thread.
    Step next(Instant now);

private:
    std::atomic<Instant> leaderHeard_{};  // 0: never
    std::atomic<Instant> waitsSince_{};   // 0: it does not
    Instant handedOn_;
};

}  // namespace foreshard
