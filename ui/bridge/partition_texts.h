#pragma once
// Names of partitions, and the gate's descriptions of changes to a partitioned cluster. Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/commands/change_gate.h"

#include <optional>

namespace foreshard::ui {

// The coordinator's status of all partitions.
inline bool isWholeCluster(const ClusterSnapshot* snapshot)
{
    return snapshot != nullptr && !snapshot->partitions.empty();
}
// As in the picture of all jobs, whose partitions move without a plan.
inline bool lacksShards(const ClusterSnapshot* snapshot)
{
    return isWholeCluster(snapshot) && !snapshot->servesResults;
}
inline bool isOnePartition(const ClusterSnapshot* snapshot)
{
    return snapshot != nullptr && snapshot->partition != kNoPartition;
}
inline bool isPartitioned(const ClusterSnapshot* snapshot)
{
    return isWholeCluster(snapshot) || isOnePartition(snapshot);
}

QString partitionTitle(std::uint32_t partition);
// With its job, in a picture of all jobs.
QString partitionTitle(const ClusterSnapshot& snapshot, std::uint32_t partition);
// A glyph and a word.
QString partitionStateText(const PartitionSnapshot& partition);
bool needsAction(const PartitionSnapshot& partition);
// Nothing: the partition has no owner, or its machine is no longer listed.
std::optional<NodeId> ownerNode(const ClusterSnapshot& snapshot, std::uint32_t partition);
// "7"; in a partitioned cluster "2.7" for a plan of partition 2, and "C.7" for one of the cluster.
QString planNumber(const ClusterSnapshot& snapshot, LogIndex plan);
// Gives the shards, nodes and plans in a text of the engine the names that the console uses.
QString withClusterNames(const ClusterSnapshot& snapshot, const QString& text);

Change changeFor(const MovePartitionCommand& move, const ClusterSnapshot& snapshot);
// Empty unless the command means something else for partitions than for shards.
std::optional<Change> partitionedChange(const CommandBody& body, const ClusterSnapshot& snapshot);

}  // namespace foreshard::ui
