#include "engine/cluster/overview/machine_loss.h"

#include "engine/cluster/partition/coordinator/cluster_numbers.h"
#include "engine/cluster/partition/coordinator/coordinator_view.h"
#include "engine/common/model/scaling/failover_times.h"
#include "engine/common/model/scaling/recovery_target.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::int64_t kDetectionMs = CoordinatorView::kLostAfter / 1ms;

// The time that one processor needs to resume the partition on a machine without its state.
std::int64_t resumeMs(const PartitionSnapshot& row)
{
    return kWorkerStartMs + row.recoveryEstimateMs;
}

}  // namespace

void estimateMachineLoss(ClusterSnapshot& status)
{
    std::map<std::string, std::int64_t> workMs;
    for (const PartitionSnapshot& row : status.partitions)
        workMs[row.owner] += resumeMs(row);
    const std::int64_t survivors = std::max<std::int64_t>(
        1, std::ranges::count(status.nodes, NodeState::kUp, &NodeSnapshot::state) - 1);
    for (PartitionSnapshot& row : status.partitions) {
        const auto owner = std::ranges::find(status.machines, row.owner, &MachineSnapshot::name);
        const bool isKnown = owner != status.machines.end();
        row.recoveryEstimateMs = (isKnown && owner->leads ? kMachineLossMs : kDetectionMs)
                                 + std::max(resumeMs(row), workMs[row.owner] / survivors);
    }
    estimateShardLoss(status);
}

void estimateShardLoss(ClusterSnapshot& status)
{
    std::vector<std::int64_t> homes;  // the owners' nodes
    for (const PartitionSnapshot& row : status.partitions) {
        const auto owner = std::ranges::find(status.machines, row.owner, &MachineSnapshot::name);
        homes.push_back(owner != status.machines.end() ? owner->node : -1);
    }
    for (ShardSnapshot& shard : status.shards) {
        const std::size_t partition = shard.id.value / kNumbersPerPartition;
        if (partition < homes.size() && homes[partition] == shard.node.value)
            shard.recoveryEstimateMs = status.partitions[partition].recoveryEstimateMs;
        else
            shard.recoveryEstimateMs += kDetectionMs;
        if (isTargetPolicy(status.policy))
            shard.promiseKept = shard.recoveryEstimateMs <= status.policy.backWithinMs;
    }
}

}  // namespace foreshard
