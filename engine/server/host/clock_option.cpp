#include "engine/server/host/clock_option.h"

#include "engine/connectors/format/field_values.h"
#include "engine/control/memory/capacity_clock.h"

#include <charconv>
#include <string_view>

namespace foreshard {

Result<CapacityClockSetting> parseCapacityClock(const std::string& text)
{
    if (text == "wall") return CapacityClockSetting{};
    CapacityClockSetting setting{0, 0};
    std::string_view rest =
        std::from_chars(text.data(), text.data() + text.size(), setting.speed).ptr;
    constexpr std::string_view kPaused = ",paused";
    setting.paused = rest.ends_with(kPaused);
    if (setting.paused) rest.remove_suffix(kPaused.size());
    if (rest.starts_with("x@")) setting.startMs = parseEventTime(rest.substr(2)).value_or(0);
    const bool validSpeed = setting.speed >= 1 && setting.speed <= CapacityClock::kSpeedMax;
    if (validSpeed && (rest == "x" || setting.startMs > 0)) return setting;
    return Error{Errc::kInvalid,
                 "--capacity-clock " + text
                     + ": invalid value: use wall, or a speed from 1x to 600x with an optional "
                       "start after 1970, as in 600x@2014-10-06T00:00"};
}

}  // namespace foreshard
