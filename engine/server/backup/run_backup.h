#pragma once
// Backs up and restores the data directory of `foreshard run`. Calls block.
#include "engine/common/base/result.h"

#include <memory>
#include <vector>

namespace foreshard {

struct SavedJob;

// The engine may be running, and is not disturbed: the copy is what a crash would have left.
Status backUpRun(const std::string& data, const std::string& to);
// kInvalid: the backup is that of a cluster.
Result<std::shared_ptr<SavedJob>> openRunBackup(const std::string& from);
// Makes the empty folder `data` the directory of a run. REQUIRES: the job has no partitions.
// `sources`: as for requestCopiesForRestore().
Status copySavedRun(const SavedJob& job, const std::string& data,
                    const std::vector<std::string>& sources);

}  // namespace foreshard
