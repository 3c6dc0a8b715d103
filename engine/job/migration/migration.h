#pragma once
// Migrates a data directory of format 1 to format 2 in place. The process may be killed at any
// point: the next call starts over, or completes the switch to the new files. See FORMAT.md.
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"

namespace foreshard {

// True for format 1, and for a migration that was interrupted.
bool needsMigration(Disk& disk, const DataDirectory& data);

// Takes the directory's lock while it works. kBusy: another process holds the lock. kReadOnly: the
// directory cannot be written, or belongs to another user. kCorrupt, kGap, kNoSpace: the conversion
// failed, and the old files are unchanged. REQUIRES: `disk` is the real file system.
Status migrateDataDirectory(Disk& disk, Random& random, const DataDirectory& data);

// Removes a file, or a folder with everything in it. A path that does not exist is no error.
Status removeTree(const std::string& path);

}  // namespace foreshard
