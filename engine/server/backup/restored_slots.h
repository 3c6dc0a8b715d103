#pragma once
// A replication slot cannot go back to the position of a backup, so a restored job must copy its
// tables again. Calls block.
#include "engine/server/backup/backup_folder.h"

namespace foreshard {

// Requests that copy for each idle slot that cannot continue the job. `sources` have their secrets;
// without them, the job's stored addresses are used. If a server cannot be reached, the job will
// stop and name the command that makes the request.
void requestCopiesForRestore(const SavedJob& job, const std::vector<std::string>& sources);

}  // namespace foreshard
