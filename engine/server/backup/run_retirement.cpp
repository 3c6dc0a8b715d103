#include "engine/server/backup/run_retirement.h"

#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/job/directory/data_format.h"
#include "engine/server/machine/take_over.h"

#include <algorithm>
#include <unistd.h>

namespace foreshard {
namespace {

constexpr char kPreviousRun[] = "previous-run";

// Sinks and other files of the user stay where they are.
bool belongsToRun(const std::string& name)
{
    constexpr std::array kFixed = {"FORMAT",     "SEAL",    "box",        "checkpoint",
                                   "control",    "member",  "deadletter", "raft",
                                   "repository", "reserve", "rows",       "state"};
    if (name == "stream.partitioned") return false;
    return std::ranges::count(kFixed, name) > 0 || name.starts_with("stream.")
           || name.starts_with("source.") || name.starts_with("history.sqlite");
}

}  // namespace

bool isRetiringRun(const MachineFolder& folder)
{
    return ::access(DataDirectory(folder.path).at(kPreviousRun).c_str(), F_OK) == 0
           && ::access(folder.rosterFile().c_str(), F_OK) != 0;
}

std::string runToTakeOver(const MachineFolder& folder)
{
    if (isRetiringRun(folder)) return DataDirectory(folder.path).at(kPreviousRun);
    return holdsRun(folder) ? folder.path : "";
}

Status retireRun(const MachineFolder& folder)
{
    const DataDirectory data = folder.path;
    const DataDirectory retired = data.at(kPreviousRun);
    PosixDisk disk;
    disk.keepPrivate(folder.path);
    FS_TRY_STATUS(disk.createDirectories(retired.path()));
    FS_TRY_STATUS(markPartitioned(disk, data));
    FS_TRY(const std::vector<std::string> names, disk.list(folder.path));
    for (const std::string& name : names)
        if (belongsToRun(name) && ::rename(data.at(name).c_str(), retired.at(name).c_str()) != 0)
            return posixError(errno, "move", data.at(name));
    FS_TRY_STATUS(disk.syncDirectory(retired.path()));
    return disk.syncDirectory(folder.path);
}

}  // namespace foreshard
