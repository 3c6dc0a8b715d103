#pragma once
// Runs `foreshard` as a child process and measures it.
#include "engine/common/base/result.h"

#include <vector>

namespace foreshard {

struct CommandCost {
    double seconds = 0;
    double peakMegabytes = 0;
    double cpuSeconds = 0;
};

// The command's output replaces the file `outputPath`. kIo if the command fails.
Result<CommandCost> measureCommand(std::vector<std::string> arguments,
                                   const std::string& outputPath);

}  // namespace foreshard
