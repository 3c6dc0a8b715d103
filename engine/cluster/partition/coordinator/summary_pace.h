#pragma once
// A summary is made from a snapshot of every shard, so a large partition reports less often.
#include "engine/cluster/partition/coordinator/agent.h"
#include "engine/common/base/slow_pace.h"

namespace foreshard {

// `last` comes from worker_summary.h.
inline Nanos nextSummaryIn(const ClusterSnapshot& last)
{
    const PartitionSnapshot& row = last.partitions.at(0);
    const Nanos usual = row.state == PartitionState::kStarting ? 100ms : Agent::kSummaryEvery;
    return usual * std::min(4U, slowPace(row.shards));
}

}  // namespace foreshard
