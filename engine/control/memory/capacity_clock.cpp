#include "engine/control/memory/capacity_clock.h"

#include "engine/common/wire/little_endian.h"

#include <algorithm>
#include <cstdlib>

namespace foreshard {

CapacityClock::CapacityClock(CapacityClockSetting setting, WallMillis wall,
                             std::optional<Minute> historyEnd, BlobStore& blobs)
    : speed_(setting.speed),
      anchorWall_(wall),
      anchorMs_(setting.startMs == 0 ? wall : setting.startMs)
{
    constexpr const char* kKey = "clock";
    constexpr std::uint8_t kVersion = 1;
    constexpr std::int64_t kPauseMaxMs = 60'000;
    if (setting == CapacityClockSetting{}) {
        blobs.put(kKey, {});
        return;
    }
    Bytes value;
    appendNumber(value, kVersion);
    appendNumber(value, setting.speed);
    appendNumber(value, setting.startMs);
    NumberReader stored(blobs.get(kKey));
    const bool sameSetting = stored.takeBytes(value.size()) == value;
    const auto storedWall = stored.take<WallMillis>();
    const auto storedMs = stored.take<std::int64_t>();
    if (sameSetting && stored.ok() && isEventTime(storedWall) && isEventTime(storedMs)) {
        const std::int64_t running = storedMs + (wall - storedWall) * speed_;
        const std::int64_t reached = std::max(storedMs, startOfMinute(historyEnd.value_or(0)));
        const bool paused = std::abs(running - reached) > kPauseMaxMs * speed_ + startOfMinute(1);
        anchorMs_ = paused ? reached : running;
    }
    appendNumber(value, anchorWall_);
    appendNumber(value, anchorMs_);
    blobs.put(kKey, value);
}

}  // namespace foreshard
