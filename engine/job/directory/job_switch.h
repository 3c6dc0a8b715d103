#pragma once
// Replaces the job of a data directory with one that was built in a folder inside it. After a kill
// at any point, the directory has the old job or the new one. FORMAT.md lists the steps.
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"

namespace foreshard {

// The data directory of the new job while it is being built.
DataDirectory buildFolderOf(const DataDirectory& data);

// The percentage of the stored records that the build has read, for observers. Not durable.
void noteBuildProgress(const DataDirectory& data, std::uint64_t percent);
std::optional<int> buildProgressOf(const DataDirectory& data);

// REQUIRES: the lock of `data` is held, and the build folder is complete and durable.
Status switchToBuiltJob(Disk& disk, const DataDirectory& data);

// Completes a switch that was interrupted, if there is one. Takes the lock for that.
Status finishJobSwitch(Disk& disk, const DataDirectory& data);

}  // namespace foreshard
