#pragma once
// Keeps root from writing to another user's data directory. The files of a data directory are
// private, so each one that root creates or replaces would lock the owner out.
#include "engine/common/base/result.h"

#include <string>

namespace foreshard {

// kReadOnly if root runs this process and another user owns the files in `directory`. The owner of
// the folder itself is irrelevant: a container's volume often belongs to a user of the host.
Status checkDirectoryOwner(const std::string& directory);

}  // namespace foreshard
