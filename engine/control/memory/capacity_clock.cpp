#include "engine/control/memory/capacity_clock.h"

#include "engine/common/wire/little_endian.h"

#include <algorithm>
#include <cstdlib>

namespace foreshard {
namespace {

constexpr const char* kClockKey = "clock";

Bytes encodeClockSetting(const CapacityClockSetting& setting)
{
    constexpr std::uint8_t kVersion = 1;
    Bytes value;
    appendNumber(value, kVersion);
    appendNumber(value, setting.speed);
    appendNumber(value, setting.startMs);
    return value;
}

}  // namespace

CapacityClock::CapacityClock(CapacityClockSetting setting, WallMillis wall,
                             std::optional<Minute> historyEnd, BlobStore& blobs)
    : setting_(setting),
      speed_(setting.speed),
      anchorWall_(wall),
      anchorMs_(setting.startMs == 0 ? wall : setting.startMs)
{
    constexpr std::int64_t kPauseMaxMs = 60'000;
    if (setting == CapacityClockSetting{}) {
        blobs.put(kClockKey, {});
        return;
    }
    const Bytes value = encodeClockSetting(setting);
    NumberReader stored(blobs.get(kClockKey));
    const bool sameSetting = stored.takeBytes(value.size()) == value;
    const auto storedWall = stored.take<WallMillis>();
    const auto storedMs = stored.take<std::int64_t>();
    if (sameSetting && stored.ok() && isEventTime(storedWall) && isEventTime(storedMs)) {
        setting_.paused = stored.take<std::uint8_t>() == 1;
        const std::int64_t running = storedMs + (wall - storedWall) * speed_;
        const std::int64_t reached = std::max(storedMs, startOfMinute(historyEnd.value_or(0)));
        const bool paused = std::abs(running - reached) > kPauseMaxMs * speed_ + startOfMinute(1);
        anchorMs_ = paused || isPaused() ? reached : running;
    }
    store(blobs);
}

void CapacityClock::setPaused(bool paused, WallMillis wall, BlobStore& blobs)
{
    anchorMs_ = at(wall);
    anchorWall_ = wall;
    setting_.paused = paused;
    store(blobs);
}

void CapacityClock::store(BlobStore& blobs) const
{
    Bytes value = encodeClockSetting(setting_);
    appendNumber(value, anchorWall_);
    appendNumber(value, anchorMs_);
    if (isPaused()) appendNumber(value, std::uint8_t{1});
    blobs.put(kClockKey, value);
}

}  // namespace foreshard
