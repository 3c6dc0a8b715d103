#pragma once
// Decides which checkpoints and savepoints a shard can be restored to. Commands and status
// snapshots use the same rules, so a client offers only what control accepts. Pure.
#include "engine/control/view/control_view.h"

namespace foreshard {

// The listed checkpoints of the shard that can be restored, ascending.
std::vector<CheckpointId> restorableCheckpoints(const ControlView& view,
                                                const ShardAssignment& owner);
// The chain of a listed checkpoint or a savepoint, the full checkpoint first, or the reason why it
// cannot be restored. A damaged savepoint passes, because its files may have been repaired.
Result<std::vector<CheckpointInfo>> restorableChain(const ControlView& view, ShardId shard,
                                                    CheckpointId id);
std::vector<SavepointSnapshot> savepointSnapshots(const ControlView& view);
// Limits truncation to the shard's savepoints that the edge does not hold frames for yet.
FrameNo truncationLimit(const ControlView& view, ShardId shard);

// "checkpoint 7 (frame 12, offset 340)".
std::string describeCheckpoint(const CheckpointInfo& info);
Error framesDeleted(ShardId shard, FrameNo first, FrameNo last);

}  // namespace foreshard
