#pragma once
// The state machine of the shard map: applies committed changes. Pure and deterministic, so every
// member of the log arrives at the same map.
#include "engine/common/base/result.h"
#include "engine/common/model/assignment.h"

namespace foreshard {

// The first state of a data directory: `shards` shards with equal slot ranges, spread over `nodes`.
// A pipeline gets shard 0 for stage 0, and then `shards` for each of its `stages`.
AssignmentEntry makeBootstrap(std::uint32_t nodes, std::uint32_t shards, RoutingMode routing,
                              IntervalPolicySetting policy, std::uint32_t stages = 0);

// As many shards for each node as for any other, and each where it is if it can be. Those that are
// cordoned get none, unless all are.
void spreadOver(std::uint32_t nodes, const std::set<NodeId>& cordoned,
                std::vector<ShardAssignment>& shards);

// The number of a shard that is to begin; none is ever given twice.
ShardId nextShard(const AssignmentState& state);

// kInvalid: shards can neither be split nor merged here.
Status mayReslot(const AssignmentState& state);
// kInvalid: the stages of a pipeline rule out the split or merge.
Status maySplit(const AssignmentState& state, const ShardAssignment& shard);
Status mayMerge(const ShardAssignment& stays, const ShardAssignment& ends);

// kStale or kInvalid (and `state` unchanged) when the entry cannot follow: an epoch that does not
// grow, an unknown shard or node, an index that is not the next one.
Status checkEntry(const AssignmentState& state, const AssignmentEntry& entry);
// REQUIRES: checkEntry(state, entry).ok().
void applyEntry(AssignmentState& state, const AssignmentEntry& entry);

}  // namespace foreshard
