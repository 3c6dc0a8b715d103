#pragma once
// A cluster that was created without --partitions is *undivided*: its one partition is the job as
// `foreshard run` would run it (docs/internals/undivided.md). Pure.
#include "engine/cluster/membership/cluster_rules.h"
#include "engine/common/base/partition_share.h"
#include "engine/common/model/cluster.h"

#include <algorithm>

namespace foreshard {

inline std::uint32_t partitionCountOf(const Roster& roster)
{
    return std::max(1U, roster.partitions);
}

// Names the partition's checkpoint repository.
inline std::uint64_t repositoryStreamOf(const Roster& roster, std::uint32_t partition)
{
    return !rulesOf(roster).dividesJob ? roster.cluster
                                       : partitionStream(storageOf(roster), partition);
}
// By which the sinks know the partition.
inline std::uint64_t outputStreamOf(const Roster& roster, std::uint32_t partition)
{
    if (!rulesOf(roster).dividesJob)
        return roster.runStream != 0 ? roster.runStream : roster.cluster;
    return partitionStream(sinkClusterOf(roster), partition);
}

}  // namespace foreshard
