#pragma once
// A picture of a cluster in which the partitions of all jobs stand beside each other. Pure.
#include "engine/common/model/status/snapshot.h"

#include <optional>

namespace foreshard::ui {

// The partitions are numbered through, those of the deployed job first. There are no shards.
ClusterSnapshot allJobsPicture(const ClusterSnapshot& cluster);

struct JobPartition {
    std::string job;  // empty: the deployed one
    std::uint32_t partition = 0;
    bool isOnlyOne = false;  // of its job
};
// Nothing unless the snapshot is such a picture, and has the partition.
std::optional<JobPartition> jobPartitionOf(const ClusterSnapshot& picture, std::uint32_t id);

}  // namespace foreshard::ui
