#pragma once
// Makes the snapshot of one process that of a partitioned cluster with a SQL job.
#include "engine/common/model/status/snapshot.h"

#include <algorithm>

namespace foreshard {

// Shard i becomes shard i / count of partition i mod count. Node n is the machine "mN", which has
// two processors and owns the partitions n, n + nodes, and so on. Each worker adds a load of 10 %.
inline void divideIntoPartitions(ClusterSnapshot& snapshot, std::uint32_t count)
{
    constexpr Ppm kWorkerLoad = kOneNode / 10;
    constexpr std::uint32_t kStages = 3;
    snapshot.servesResults = true;
    snapshot.movePauseMs = 20;
    snapshot.operators.clear();
    snapshot.proposals.clear();
    for (const NodeSnapshot& node : snapshot.nodes) {
        MachineSnapshot& machine = snapshot.machines.emplace_back();
        machine.name = "m" + std::to_string(node.id.value);
        machine.node = node.id.value;
        machine.leads = node.id.value == 0;
        machine.lastHeardMs = 40;
        machine.protocol = kProtocol;
        machine.usage.cores = 2;
    }
    for (std::uint32_t id = 0; id < count; ++id) {
        const std::size_t owner = id % snapshot.nodes.size();
        snapshot.nodes[owner].load += kWorkerLoad;
        snapshot.nodes[owner].predicted += kWorkerLoad;
        snapshot.partitions.push_back({.id = id,
                                       .owner = snapshot.machines[owner].name,
                                       .state = PartitionState::kRunning,
                                       .load = kWorkerLoad,
                                       .forecast = kWorkerLoad,
                                       .uptimeSeconds = 60,
                                       .recoveryEstimateMs = 1500,
                                       .movePauseMs = 420});
    }
    for (const char* name : {"orders", "paid", "totals"}) {
        StageSnapshot& stage = snapshot.stages.emplace_back();
        stage.number = static_cast<std::uint32_t>(snapshot.stages.size());
        stage.name = stage.output = name;
        stage.inputs = {{"events", 0}};
    }
    const auto renumber = [count](ShardId& id) {
        id.value = id.value % count * kNumbersPerPartition + id.value / count;
    };
    for (ShardSnapshot& shard : snapshot.shards) {
        const std::uint32_t number = shard.id.value / count;
        shard.stage = number == 0 ? 0 : (number - 1) / 2 % kStages + 1;
        if (shard.stage > 0) ++snapshot.stages[shard.stage - 1].shards;
        renumber(shard.id);
        shard.lastCheckpoint.shard = shard.id;
        PartitionSnapshot& row = snapshot.partitions[partitionOfShard(shard.id)];
        ++row.shards;
        row.load += shard.actual;
        row.forecast += shard.predicted;
        row.recordsPerSecond += shard.recordsPerSecond;
    }
    std::ranges::sort(snapshot.shards, {}, &ShardSnapshot::id);
    std::ranges::for_each(snapshot.checkpoints, renumber, &CheckpointInfo::shard);
    std::ranges::for_each(snapshot.moves, renumber, &MoveSnapshot::shard);
    std::ranges::for_each(snapshot.recoveries, renumber, &RecoverySnapshot::shard);
}

}  // namespace foreshard
