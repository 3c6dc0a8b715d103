#pragma once
// Copies the checkpoints of a stopped data directory to a repository. Blocks.
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"

namespace foreshard {

// Includes savepoints and the files that checkpoints refer to. Reads from the repository of `disk`
// if it has one. May be repeated. REQUIRES: the directory is locked.
Status uploadCheckpoints(Disk& disk, const DataDirectory& data, const std::string& uri,
                         std::uint64_t cluster);

}  // namespace foreshard
