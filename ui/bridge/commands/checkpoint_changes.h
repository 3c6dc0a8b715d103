#pragma once
// The gate's descriptions of restores and savepoint commands. Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/commands/change_gate.h"

#include <optional>

namespace foreshard::ui {

// How many records a restore of the checkpoint replays; nothing while the shard is not live.
std::optional<std::uint64_t> recordsToReplay(const CheckpointInfo& checkpoint,
                                             const ClusterSnapshot& snapshot);
// A sentence if splitting or merging these shards makes savepoints unusable.
QString savepointWarning(const std::vector<ShardId>& shards, const ClusterSnapshot& snapshot);

Change changeFor(const RestoreCommand& restore, const ClusterSnapshot& snapshot);
Change changeFor(const SavepointCommand& command, const ClusterSnapshot& snapshot);

}  // namespace foreshard::ui
