#pragma once
// RoundPace decides when an edge may begin another round. Each round costs frames and waiting, so
// rounds are short only while the job keeps up. Pure.
#include "engine/common/base/time.h"

#include <deque>

namespace foreshard {

class RoundPace {
public:
    explicit RoundPace(bool crossesShuffles) : crossesShuffles_(crossesShuffles) {}

    void noteFullBlock(Instant now) { fullBlockAt_ = now; }
    void noteRound(Instant now) { starts_.push_back(roundAt_ = now); }
    bool hasStartedRound() const { return roundAt_ != Instant{}; }
    void noteInFlight(std::uint64_t rounds)
    {
        while (starts_.size() > rounds)
            starts_.pop_front();
    }

    // Some partition lags so much that further input would only wait in the buffer boxes and
    // shuffles, and delay the next savepoint.
    bool isOverdue(Instant now) const
    {
        return crossesShuffles_ && !starts_.empty() && now - starts_.front() > kOverdueAfter;
    }
    // `hurries`: no more input will come.
    bool allowsRound(Instant now, std::uint64_t inFlight, bool hurries) const
    {
        if (inFlight >= (crossesShuffles_ ? kShuffledInFlightMax : kInFlightMax)) return false;
        const bool isBulk = !hurries && now - fullBlockAt_ < kLongRound;
        if (crossesShuffles_)
            return now - roundAt_ >= (isBulk ? kLongShuffledRound : kShuffledRound);
        // Long rounds let the other outputs continue while one waits for a failed shard.
        return (!isBulk && inFlight < kShortInFlightMax) || now - roundAt_ >= kLongRound;
    }

private:
    static constexpr std::uint64_t kShortInFlightMax = 8;
    static constexpr std::uint64_t kInFlightMax = 256;
    static constexpr std::uint64_t kShuffledInFlightMax = 3;
    static constexpr Nanos kLongRound = 100ms;
    static constexpr Nanos kShuffledRound = 100ms;
    static constexpr Nanos kLongShuffledRound = 1s;
    static constexpr Nanos kOverdueAfter = 5s;

    bool crossesShuffles_;
    std::deque<Instant> starts_;  // of the rounds in flight
    Instant fullBlockAt_;
    Instant roundAt_;
};

}  // namespace foreshard
