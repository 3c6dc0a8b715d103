#pragma once
// Names of partitions, and the gate's descriptions of changes to a partitioned cluster. Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/snapshot.h"
#include "ui/bridge/change_gate.h"

#include <optional>

namespace foreshard::ui {

// The coordinator's status of all partitions.
inline bool isWholeCluster(const ClusterSnapshot* snapshot)
{
    return snapshot != nullptr && !snapshot->partitions.empty();
}
// Until its rolling upgrade has ended, a cluster lists only the shards of an open partition.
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
// A glyph and a word.
QString partitionStateText(const PartitionSnapshot& partition);
bool needsAction(const PartitionSnapshot& partition);
// The partition's engine runs, so the console can connect to it.
bool canOpen(const PartitionSnapshot& partition);

Change changeFor(const MovePartitionCommand& move, const ClusterSnapshot& snapshot);
// Empty unless the command means something else for partitions than for shards.
std::optional<Change> partitionedChange(const CommandBody& body, const ClusterSnapshot& snapshot);

}  // namespace foreshard::ui
