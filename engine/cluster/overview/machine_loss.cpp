#include "engine/cluster/overview/machine_loss.h"

#include "engine/cluster/partition/coordinator/cluster_numbers.h"
#include "engine/cluster/partition/coordinator/coordinator_view.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::int64_t kDetectionMs = CoordinatorView::kLostAfter / 1ms;
constexpr std::int64_t kElectionMs = 900;  // the detection starts again with the new leader
constexpr std::int64_t kWorkerStartMs = 400;
constexpr std::uint64_t kFetchedBytesPerMs = 40'000;

// The time that one processor needs to resume the partition on a machine without its state.
std::int64_t resumeMs(const PartitionSnapshot& row)
{
    return kWorkerStartMs + static_cast<std::int64_t>(row.stateBytes / kFetchedBytesPerMs)
           + row.recoveryEstimateMs;
}

}  // namespace

void estimateMachineLoss(ClusterSnapshot& status)
{
    std::map<std::string, std::int64_t> workMs;
    for (const PartitionSnapshot& row : status.partitions)
        workMs[row.owner] += resumeMs(row);
    const std::int64_t survivors = std::max<std::int64_t>(
        1, std::ranges::count(status.nodes, NodeState::kUp, &NodeSnapshot::state) - 1);
    std::vector<std::int64_t> homes;  // the owners' nodes
    for (PartitionSnapshot& row : status.partitions) {
        const auto owner = std::ranges::find(status.machines, row.owner, &MachineSnapshot::name);
        const bool isKnown = owner != status.machines.end();
        homes.push_back(isKnown ? owner->node : -1);
        row.recoveryEstimateMs = kDetectionMs + (isKnown && owner->leads ? kElectionMs : 0)
                                 + std::max(resumeMs(row), workMs[row.owner] / survivors);
    }
    for (ShardSnapshot& shard : status.shards) {
        const std::size_t partition = shard.id.value / kNumbersPerPartition;
        if (partition < homes.size() && homes[partition] == shard.node.value)
            shard.recoveryEstimateMs = status.partitions[partition].recoveryEstimateMs;
        else
            shard.recoveryEstimateMs += kDetectionMs;
    }
}

}  // namespace foreshard
