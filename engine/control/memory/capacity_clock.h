#pragma once
// The clock of the load history and of capacity control: the wall clock, or a faster one with its
// own start, for replays. Pure.
#include "engine/common/model/job/event_time.h"
#include "engine/common/model/scaling/offered_load.h"
#include "engine/control/memory/blob_store.h"

#include <optional>

namespace foreshard {

constexpr std::int64_t startOfMinute(Minute minute) { return minute * 60'000; }
constexpr Minute minuteOfTime(std::int64_t ms) { return floorTo(ms, 60'000) / 60'000; }

class CapacityClock {
public:
    static constexpr std::uint32_t kSpeedMax = 600;  // one edge report a minute

    // A clock with the same setting as the stored one keeps running through a leader change. After
    // a longer pause it resumes at `historyEnd`, because the history would otherwise expire.
    CapacityClock(CapacityClockSetting setting, WallMillis wall, std::optional<Minute> historyEnd,
                  BlobStore& blobs);

    void setPaused(bool paused, WallMillis wall, BlobStore& blobs);

    bool isPaused() const { return setting_.paused; }
    std::int64_t at(WallMillis wall) const
    {
        return isPaused() ? anchorMs_ : anchorMs_ + (wall - anchorWall_) * speed_;
    }
    WallMillis wallAt(std::int64_t ms) const { return anchorWall_ + (ms - anchorMs_) / speed_; }

private:
    void store(BlobStore& blobs) const;

    CapacityClockSetting setting_;
    std::int64_t speed_;
    WallMillis anchorWall_;
    std::int64_t anchorMs_;
};

}  // namespace foreshard
