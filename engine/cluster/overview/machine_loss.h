#pragma once
// Estimates how long the loss of a whole machine would pause its partitions and shards. Pure.
#include "engine/common/model/status/snapshot.h"

namespace foreshard {

// Replaces the workers' estimates, which cover only what a successor does once it has started.
void estimateMachineLoss(ClusterSnapshot& status);
// Only those of the shards. REQUIRES: the partitions have theirs.
void estimateShardLoss(ClusterSnapshot& status);

}  // namespace foreshard
