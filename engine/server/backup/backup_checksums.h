#pragma once
// The list of a backup's files in its manifest (FORMAT.md). A log that has lost its end looks like
// one that a crash has interrupted, so only this list reveals an incomplete copy. Calls block.
#include "engine/common/base/result.h"
#include "engine/common/model/data_directory.h"

namespace foreshard {

// Reads every file of the partitions.
Result<std::string> listBackupFiles(const DataDirectory& backup);
// kCorrupt: a listed file is missing or differs, or the list is incomplete.
Status checkBackupFiles(const DataDirectory& backup, const std::string& list);

}  // namespace foreshard
