#pragma once
// Backs up and restores the data directory of `foreshard run`. Calls block.
#include "engine/common/base/result.h"

namespace foreshard {

// The engine may be running, and is not disturbed: the copy is what a crash would have left.
Status backUpRun(const std::string& data, const std::string& to);
// kInvalid: `data` is not empty, or the backup is that of a cluster.
Status restoreRun(const std::string& from, const std::string& data);

}  // namespace foreshard
