#pragma once
// FanOutMeter measures how many rows a shard of a stage emits for each input row, and passes that
// to the predictor: rows that fan out count as the most expensive class. Pure.
#include "engine/common/model/load.h"
#include "engine/common/model/status/stage_snapshot.h"

#include <cmath>
#include <span>

namespace foreshard {

class FanOutMeter {
public:
    // A restore sets the figures back.
    void note(const StageFigures& figures)
    {
        if (figures.rowsIn == rowsIn_) return;
        if (figures.rowsIn > rowsIn_ && figures.rowsOut >= rowsOut_) {
            recentIn_ = kKept * recentIn_ + static_cast<double>(figures.rowsIn - rowsIn_);
            recentOut_ = kKept * recentOut_ + static_cast<double>(figures.rowsOut - rowsOut_);
        }
        rowsIn_ = figures.rowsIn;
        rowsOut_ = figures.rowsOut;
    }

    // At a fan-out of F, the share 1 - 2 / F of the other classes moves to the last one.
    void classify(ShardTick& tick) const
    {
        if (recentOut_ <= kRowsOfUpdate * recentIn_) return;
        const double share = 1 - kRowsOfUpdate * recentIn_ / recentOut_;
        for (const auto counts : {std::span(tick.types), std::span(tick.typeBytes)}) {
            for (std::uint32_t& count : counts.first<3>()) {
                const auto moved = static_cast<std::uint32_t>(std::llround(share * count));
                count -= moved;
                counts.back() += moved;
            }
        }
    }

private:
    static constexpr double kKept = 0.5;
    static constexpr double kRowsOfUpdate = 2;

    std::uint64_t rowsIn_ = 0;
    std::uint64_t rowsOut_ = 0;
    double recentIn_ = 0;
    double recentOut_ = 0;
};

}  // namespace foreshard
