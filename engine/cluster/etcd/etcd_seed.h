#pragma once
// Writes a stopped machine's copy of the control log to etcd (FORMAT.md). Blocks the strand.
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"

#include <string>

namespace foreshard {

// False: etcd already has every entry of the copy. kBusy: the cluster has a leader. kGap: the
// cluster has continued without entries of this copy. REQUIRES: the directory is locked.
Result<bool> seedEtcd(Env& env, const DataDirectory& data, const std::string& address,
                      std::uint64_t cluster);

}  // namespace foreshard
