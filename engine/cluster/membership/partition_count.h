#pragma once
// The streams by which a repository and the sinks know a partition. Pure.
#include "engine/common/base/partition_share.h"
#include "engine/common/model/cluster.h"

namespace foreshard {

// Names the partition's checkpoint repository.
inline std::uint64_t repositoryStreamOf(const Roster& roster, std::uint32_t partition)
{
    return partitionStream(storageOf(roster), partition);
}
// By which the sinks know the partition.
inline std::uint64_t outputStreamOf(const Roster& roster, std::uint32_t partition)
{
    return partitionStream(sinkClusterOf(roster), partition);
}

}  // namespace foreshard
