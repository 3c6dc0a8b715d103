#pragma once
// Copies the checkpoints of a stopped data directory to a repository. Blocks.
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"

namespace foreshard {

// kUnavailable after the repository has been in trouble for 20 s. `strand` outlives it.
Status putAndWait(Repository& repository, Strand& strand, const std::string& name, Pieces content);

// Includes savepoints and the files that checkpoints refer to. Reads from the repository of `disk`
// if it has one. May be repeated. REQUIRES: nothing changes the directory.
Status uploadCheckpoints(Disk& disk, const DataDirectory& data, const std::string& uri,
                         std::uint64_t cluster);

}  // namespace foreshard
