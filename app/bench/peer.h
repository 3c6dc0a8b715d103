#pragma once
// Another program that does the same job, to be measured beside the engine.
#include "app/bench/meter.h"
#include "engine/common/base/result.h"

#include <string>

namespace foreshard {

// Runs `command FILE key value` in a shell; its output is dropped. When its last line of output is
// "best SECONDS ...", that counts, else the time the command took. kIo when it fails.
Result<Round> runPeer(const std::string& command, const std::string& csvPath);

}  // namespace foreshard
