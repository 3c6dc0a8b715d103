#pragma once
// The rules for savepoints in the control log. A savepoint has its own copy of its checkpoint
// chain, so neither pruning nor a restore of another checkpoint affects it. Pure.
#include "engine/storage/control_log/control_state.h"

namespace foreshard {

// While a savepoint of the whole job has this blob, a partition deletes no checkpoint or batch.
inline constexpr char kJobSavepointKey[] = "job-savepoint";
inline bool holdsJobSavepoint(const ControlState& state)
{
    return state.blobs.contains(kJobSavepointKey);
}

// Both return null if there is no such savepoint.
const Savepoint* findSavepoint(const ControlState& state, const std::string& name);
const Savepoint* findSavepoint(const ControlState& state, ShardId shard, CheckpointId checkpoint);
// kNotFound instead of null.
Result<const Savepoint*> savepointNamed(const ControlState& state, const std::string& name);
// The savepoint that listing `info` restores; null if there is none.
const Savepoint* savepointRestoredBy(const ControlState& state, const CheckpointInfo& info);

// `deletedN`: the shard's newest frame that retention has deleted.
SavepointState stateOf(const ControlState& state, const Savepoint& savepoint, FrameNo deletedN = 0);
// Without SavepointSnapshot::boxBytes, which only the edge knows.
SavepointSnapshot snapshotOf(const ControlState& state, const Savepoint& savepoint,
                             FrameNo deletedN = 0);
// The listed checkpoints of a shard that can be restored or pinned, ascending.
std::vector<CheckpointId> restorableCheckpoints(const ControlState& state,
                                                const ShardAssignment& owner, FrameNo deletedN);
// The checkpoints that savepoints keep on disk. A resharded savepoint keeps nothing.
std::vector<CheckpointInfo> pinnedCheckpoints(const ControlState& state);
// The frames that savepoints keep.
HoldFrames frameHolds(const ControlState& state);

Status checkSavepoint(const ControlState& state, const SavepointChanged& change);
// REQUIRES: checkSavepoint(state, change).ok().
void applySavepoint(ControlState& state, const SavepointChanged& change, WallMillis now);
// Whether a savepoint that counts as intact depends on this checkpoint.
bool supportsSavepoint(const ControlState& state, ShardId shard, CheckpointId id);
// Marks the savepoints that depend on this checkpoint as damaged.
void invalidateSavepoints(ControlState& state, ShardId shard, CheckpointId id);
// Clears that mark after the savepoint's whole chain was read successfully.
void reinstateSavepoint(ControlState& state, CheckpointId checkpoint);

}  // namespace foreshard
