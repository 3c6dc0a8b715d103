#pragma once
// What `foreshard cluster status` prints.
#include "engine/common/model/cluster.h"
#include "engine/common/model/status/snapshot.h"

namespace foreshard {

std::string clusterStatusText(const ClusterSnapshot& snapshot, const Roster& roster, bool json);

}  // namespace foreshard
