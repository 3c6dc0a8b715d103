#pragma once
// What the owner of a shard, or a follower of it, is told to start from: its newest checkpoints,
// the records that were given up since, and what is due where its slots change. Pure.
#include "engine/control/view/control_view.h"
#include "engine/common/model/message.h"

#include <cstdint>

namespace foreshard {

Assign assignFor(const ControlView& view, const ShardAssignment& owner, std::uint32_t intervalMs);
// For a node that keeps the state of the shard beside its owner.
Assign followFor(const ControlView& view, const ShardAssignment& owner, std::uint32_t intervalMs);
// The owner stands at a seam, and there is a state for it to take over: it is to be told again.
bool awaitsState(const ControlView& view, const ShardAssignment& owner);

// Raises an event if the shard is assigned without any of the checkpoints that it had.
void noteRestoreFromNothing(const ControlView& view, ShardId shard, Effects& effects);

}  // namespace foreshard
