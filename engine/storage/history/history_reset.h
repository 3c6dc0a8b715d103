#pragma once
// Adapts the history file to a job that was reprocessed.
#include "engine/common/base/result.h"

#include <string>

namespace foreshard {

// Removes the old job's checkpoints, whose ids the new job uses again.
// REQUIRES: the file exists, and no engine writes it.
Status forgetCheckpointHistory(const std::string& path);

}  // namespace foreshard
