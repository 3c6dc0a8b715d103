#pragma once
// What the console calls shards and nodes, given the cluster that they belong to. Pure.
#include "engine/common/model/snapshot.h"
#include "ui/theme/formatting.h"

#include <algorithm>

namespace foreshard::ui {

// "3", or in a partitioned cluster "2.3" for shard 3 of partition 2.
inline QString shardNumber(const ClusterSnapshot& snapshot, ShardId shard)
{
    if (snapshot.partitions.empty()) return QString::number(shard.value);
    return QString::number(partitionOfShard(shard)) + u'.'
           + QString::number(shard.value % kNumbersPerPartition);
}

// "shard 3" or "shard 2.3".
inline QString shardName(const ClusterSnapshot& snapshot, ShardId shard)
{
    return shardName(ShardId{}).replace(u'0', shardNumber(snapshot, shard));
}

// The name of the node's machine, or "node 2" in an engine of one process.
inline QString nodeName(const ClusterSnapshot& snapshot, NodeId node)
{
    const auto found = std::ranges::find(snapshot.machines, node.value, &MachineSnapshot::node);
    return found == snapshot.machines.end() ? nodeName(node) : plainText(found->name);
}

}  // namespace foreshard::ui
