#pragma once
// Replaces the job of a data directory with one that was built in a folder inside it. After a kill
// at any point, the directory has the old job or the new one. FORMAT.md lists the steps.
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"

namespace foreshard {

// Marks a job that has kept stages of the old one. It brings its own sinks and source files.
inline constexpr char kEditMarker[] = "stream.edited";

// The data directory of the new job while it is being built.
DataDirectory buildFolderOf(const DataDirectory& data);

// The percentage of the stored records that the build has read, for observers. Not durable.
void noteBuildProgress(const DataDirectory& data, std::uint64_t percent);
std::optional<int> buildProgressOf(const DataDirectory& data);

// REQUIRES: the lock of `data` is held, and the build folder is complete and durable.
Status switchToBuiltJob(Disk& disk, const DataDirectory& data);

// Completes a switch that was interrupted, if there is one. Takes the lock for that.
Status finishJobSwitch(Disk& disk, const DataDirectory& data);

// Gives the files below `from`, which may be missing, durable second names below `to`. Copies them
// where the file system has no hard links.
Status linkTree(Disk& disk, const std::string& from, const std::string& to);

}  // namespace foreshard
