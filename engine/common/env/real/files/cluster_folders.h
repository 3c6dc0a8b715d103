#pragma once
// Keeps jobs out of the folders of clusters, which hold keys and passwords, and out of backups and
// checkpoint repositories, which hold other jobs' rows. A folder is recognised by its files, so
// every process knows those of all clusters on the computer.
#include "engine/common/base/result.h"

#include <string>

namespace foreshard {

// The first file in the folder of a local cluster.
inline constexpr const char* kLocalClusterMark = "/up.lock";

// kInvalid if `path` leads into such a folder. Follows symbolic links. The file need not exist.
Status refuseClusterFolder(const std::string& path);
// The same for the first thousand files that a shell pattern matches. A FileTree checks each file
// that it opens.
Status refuseClusterFiles(const std::string& pattern);

}  // namespace foreshard
