#pragma once
// BatchPace decides when a pipeline that keeps up with its input reads it. Every batch costs each
// stage a frame and each shuffle a message per partition, however few rows it has. Pure.
#include "engine/common/base/time.h"

#include <algorithm>
#include <utility>

namespace foreshard {

class BatchPace {
public:
    static constexpr Nanos kPeriodPerStage = 20ms;
    static constexpr Nanos kPeriodPerMessage = 5ms;  // a message costs a quarter of a stage

    // A short pipeline has inexpensive batches, and does not use its whole budget. `messages`: that
    // one partition sends through the broker for a batch.
    static Nanos periodOf(Nanos budget, std::size_t stages, std::size_t messages = 0)
    {
        return std::min(budget, kPeriodPerStage * static_cast<std::int64_t>(stages)
                                    + kPeriodPerMessage * static_cast<std::int64_t>(messages));
    }

    BatchPace() = default;
    // Each read returns the rows of one of the `sources`.
    BatchPace(Nanos period, std::size_t sources) : period_(period), sources_(sources) {}

    struct Read {
        bool hasRows = false;
        bool isFull = false;
    };
    // A backlog is read without a wait, and so is the first row after an empty read.
    void noteRead(Instant now, WallMillis wallMs, Read read)
    {
        if (period_ == 0ns) return;
        if (reads_ == 0) waited_ = std::exchange(wait_, 0ns);
        reads_ = read.isFull ? 0 : reads_ + (read.hasRows ? 1 : 0);
        if (reads_ == 0 || (read.hasRows && reads_ < sources_)) return;
        reads_ = 0;
        // By the wall clock, so that all partitions read together, and their rows share a round.
        wait_ = period_ - Nanos{wallMs * 1ms} % period_;
        nextRead_ = now + wait_;
    }

    Nanos period() const { return period_; }
    Nanos timeToRead(Instant now) const { return std::max(nextRead_ - now, 0ns); }
    // Of the rows of the last read.
    Nanos meanWait() const { return waited_ / 2; }

private:
    Nanos period_{0};
    std::size_t sources_ = 1;
    std::size_t reads_ = 0;  // with rows, since the last wait
    Instant nextRead_;
    Nanos wait_{0};
    Nanos waited_{0};
};

}  // namespace foreshard
