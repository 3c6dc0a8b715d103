#pragma once
// PullPace decides when a JetStream consumer asks for messages. An open request wakes the server
// and three threads for every few messages. While messages flow and the edge reads only once in a
// period, a short request just before that read fetches them together. Times are since the epoch
// of the wall clock, as in BatchPace. Pure.
#include "engine/common/base/time.h"

#include <algorithm>
#include <cstdint>
#include <optional>

namespace foreshard {

class PullPace {
public:
    // A period of 0: requests are always open.
    explicit PullPace(Nanos period) : period_(period) {}

    // `pending`: what the server had left after these messages.
    void noteDeliveries(Nanos now, std::uint64_t messages, std::uint64_t pending)
    {
        if (period_ == 0ns) return;
        if (const std::int64_t index = now / period_; index != index_) {
            before_ = index == index_ + 1 ? count_ : 0;
            count_ = 0;
            index_ = index;
        }
        count_ += messages;
        pending_ = pending;
        if (pending > 0 || !beganAt_) return;
        fetchTime_ += (std::clamp(now - *beganAt_, 0ns, period_) - fetchTime_) / 4;
        beganAt_.reset();
    }

    // Until the next request is due, if none is open.
    Nanos timeToRequest(Nanos now) const
    {
        if (!isPaced(now) || pending_ > 0) return 0ns;
        const Nanos read = nextRead(now);
        if (servedRead_ < read - period_) return 0ns;
        return std::max((read == servedRead_ ? read + period_ : read) - lead() - now, 0ns);
    }

    // Returns how long a request that is sent now lasts. Nothing: as long as usual.
    std::optional<Nanos> beginRequest(Nanos now)
    {
        const bool isShort = isPaced(now);
        const bool continues = pending_ > 0;
        pending_ = 0;
        if (!isShort) {
            beganAt_.reset();
            return std::nullopt;
        }
        if (continues) return lead();
        beganAt_ = now;
        const Nanos read = nextRead(now);
        const bool isLate = now < read - lead();  // for the previous read
        servedRead_ = isLate ? read - period_ : read;
        return isLate ? lead() : std::max(read - now - kHandOver, kLifeMin);
    }

private:
    static constexpr std::uint64_t kMessagesMin = 8;  // in a period
    static constexpr std::uint64_t kBacklogMin = 4096;
    static constexpr Nanos kHandOver = 2ms;  // from the end of a request to the edge
    static constexpr Nanos kLifeMin = 2ms;

    bool isPaced(Nanos now) const
    {
        if (period_ == 0ns || pending_ >= kBacklogMin) return false;
        const std::int64_t age = now / period_ - index_;
        return (age == 0 ? count_ + before_ : age == 1 ? count_ : 0) >= kMessagesMin;
    }
    Nanos nextRead(Nanos now) const { return now - now % period_ + period_; }
    Nanos lead() const { return std::min(2 * fetchTime_ + kHandOver + kLifeMin, period_); }

    Nanos period_;
    std::int64_t index_ = 0;  // of the period with the last delivery
    std::uint64_t count_ = 0;
    std::uint64_t before_ = 0;  // in the period before
    std::uint64_t pending_ = 0;
    Nanos servedRead_{0};  // the edge's read that the last short request was for
    std::optional<Nanos> beganAt_;
    Nanos fetchTime_{0};  // a moving average, until no message is left
};

}  // namespace foreshard
