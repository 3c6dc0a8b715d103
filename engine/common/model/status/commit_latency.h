#pragma once
// The latency that a headline shows. Pure.
#include "engine/common/model/status/snapshot.h"

namespace foreshard {

// To the sink's commit; to the operators while no output has been committed.
inline const LatencySnapshot& latencyToCommit(const ClusterSnapshot& status, bool ofRun = false)
{
    const LatencySnapshot& output = ofRun ? status.outputLatencyOfRun : status.outputLatency;
    if (output.max > 0) return output;
    return ofRun ? status.latencyOfRun : status.latency;
}

}  // namespace foreshard
