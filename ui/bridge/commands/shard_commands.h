#pragma once
// Changes of the shards and of what is decided for them, through the bridge. Each returns the
// command's id, as the bridge's own do.
#include "ui/bridge/engine_bridge.h"

namespace foreshard::ui {

// Sends commands of one kind, for example one for each selected shard, with at most one question.
void sendTogether(EngineBridge& bridge, const std::vector<CommandBody>& bodies);
// REQUIRES: the gate's verdict is kAsk.
void askBeforeSending(EngineBridge& bridge, const std::vector<CommandBody>& bodies,
                      const QString& text, Sending how);

void checkpointShards(EngineBridge& bridge, const std::vector<ShardId>& shards);
std::uint64_t moveShards(EngineBridge& bridge, std::vector<ShardId> shards, NodeId to);
std::uint64_t movePartition(EngineBridge& bridge, const PartitionStep& step);
std::uint64_t killWorker(EngineBridge& bridge, std::uint32_t partition);
std::uint64_t setPolicy(EngineBridge& bridge, const IntervalPolicySetting& policy);
// Back to a checkpoint: its state is loaded, and the records behind it are applied again.
std::uint64_t restoreShard(EngineBridge& bridge, ShardId shard, CheckpointId checkpoint);
std::uint64_t killNode(EngineBridge& bridge, NodeId node);
// As the newest snapshot has it.
bool isCordoned(const EngineBridge& bridge, NodeId node);
std::uint64_t cordonNode(EngineBridge& bridge, NodeId node, bool lift);
// No plan gives it shards any more, or plans do so again.
void toggleCordon(EngineBridge& bridge, NodeId node);
std::uint64_t undoPlan(EngineBridge& bridge, LogIndex plan);  // 0: the newest that can be undone
std::uint64_t cancelPlan(EngineBridge& bridge, LogIndex plan);
std::uint64_t cancelMove(EngineBridge& bridge, ShardId shard);

}  // namespace foreshard::ui
