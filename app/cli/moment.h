#pragma once
// Moments as people write them.
#include "engine/common/base/result.h"
#include "engine/common/base/time.h"

#include <string>

namespace foreshard {

// "30m", "12h", "7d" before now; "14:03" or "14:03:07", the last one there was; a date with a time,
// as in the records of a stream; or milliseconds since 1970. All UTC. kInvalid names `option`.
Result<WallMillis> parseMoment(const std::string& option, const std::string& text);

}  // namespace foreshard
