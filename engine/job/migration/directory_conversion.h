#pragma once
// Writes the format 2 form of a format 1 directory into another directory, and verifies it.
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"

namespace foreshard {

// `source` is only read. On success everything in `target` is durable, and has been read back as
// the same records and the same number of applied records. REQUIRES: `target` does not exist.
Status convertFormat1(Disk& disk, Random& random, const DataDirectory& source,
                      const DataDirectory& target);

}  // namespace foreshard
