#pragma once
// Estimates how long the loss of a whole machine would pause its partitions and shards. Pure.
#include "engine/common/model/snapshot.h"

namespace foreshard {

// Replaces the workers' estimates, which cover only the restore of shards by a running worker.
void estimateMachineLoss(ClusterSnapshot& status);
// Only those of the shards. REQUIRES: the partitions have theirs.
void estimateShardLoss(ClusterSnapshot& status);

}  // namespace foreshard
