#pragma once
// The value of --capacity-clock.
#include "engine/common/base/result.h"
#include "engine/common/model/scaling/offered_load.h"

#include <string>

namespace foreshard {

// "wall", "60x" or "600x@2014-10-06T00:00".
Result<CapacityClockSetting> parseCapacityClock(const std::string& text);

}  // namespace foreshard
