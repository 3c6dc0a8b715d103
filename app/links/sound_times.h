#pragma once
// Are the moments that a snapshot names of this world? One from a damaged recording, or from who
// only says to be an engine, may name any: pages that draw time would never come to an end.
#include "engine/common/model/status/snapshot.h"

namespace foreshard {

bool hasSoundTimes(const ClusterSnapshot& snapshot);

}  // namespace foreshard
