#pragma once
// How fast simdjson reads the lines that the engine is given.
#include "app/bench/meter.h"
#include "engine/common/base/result.h"

#include <string>

namespace foreshard {

// Reads text `key` and number `value` of every line and drops them; items: lines. The file is read
// in blocks, like the engine reads it. kCorrupt names the first line that is no such object.
Result<Round> parseJsonLines(const std::string& path);

}  // namespace foreshard
