#pragma once
// Replays the frames of a pipeline's stage to read its view.
#include "engine/job/archive/replay/shard_replay.h"
#include "engine/storage/control_log/control_state.h"

#include <set>

namespace foreshard {

// With those that have ended.
std::set<ShardId> shardsOfStage(const AssignmentState& assignment, std::uint32_t stage);

// Applies frames of any shards of the stage, in stream order, to their united state. Timers fire
// after each write batch, because only then have all shards reached the watermark.
Status replayStage(const CompiledJob& job, KeyedState& state, std::uint32_t stage,
                   std::span<const ShardReplay::Pending> frames, const Archive& archive,
                   WorkCount& work);

// Completes the stage's last batch, which a checkpoint may contain with queued rows or due timers.
// REQUIRES: `state` has all shards and frames of the stage.
Status finishStage(const CompiledJob& job, KeyedState& state, std::uint32_t stage,
                   const Archive& archive, const ControlState& known);
// Nothing if the stage has no frame, or retention has deleted it.
Result<std::optional<FrameHeader>> lastFrameOfStage(std::uint32_t stage, const Archive& archive,
                                                    const ControlState& known);

}  // namespace foreshard
