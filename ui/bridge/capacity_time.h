#pragma once
// CapacityTime converts between wall time and the capacity clock, which a replay compresses. Pure.
#include "engine/common/model/status/snapshot.h"

#include <algorithm>
#include <cmath>

namespace foreshard::ui {

class CapacityTime {
public:
    static constexpr std::int64_t kMsPerMinute = 60'000;
    static constexpr std::int64_t kMsPerHour = 60 * kMsPerMinute;

    explicit CapacityTime(const ClusterSnapshot& snapshot)
    {
        constexpr double kSpeedMax = 10'000;
        const CapacitySnapshot& capacity = snapshot.capacity;
        if (capacity.nowMs == 0) return;
        wallMs_ = capacity.wallMs != 0 ? capacity.wallMs : snapshot.wallMs;
        clockMs_ = capacity.nowMs;
        if (capacity.clockSpeed > 1)
            speed_ = std::llround(std::min(capacity.clockSpeed, kSpeedMax));
    }

    std::int64_t speed() const { return speed_; }
    std::int64_t toClock(WallMillis wallMs) const { return clockMs_ + (wallMs - wallMs_) * speed_; }
    WallMillis toWall(std::int64_t clockMs) const
    {
        return wallMs_ + (clockMs - clockMs_) / speed_;
    }

private:
    WallMillis wallMs_ = 0;
    std::int64_t clockMs_ = 0;
    std::int64_t speed_ = 1;
};

}  // namespace foreshard::ui
