#include "engine/control/shards/restore_points.h"

#include "engine/common/base/error_catalog.h"
#include "engine/storage/control_log/savepoints.h"

#include <algorithm>
#include <limits>

namespace foreshard {
namespace {

const HeldFrames* heldFor(const ControlView& view, const CheckpointInfo& info)
{
    const std::vector<HeldFrames>& held = view.edge.report().held;
    const auto found = std::ranges::find(held, FrameHold{info.shard, info.n}, &HeldFrames::hold);
    return found == held.end() ? nullptr : &*found;
}

Error notRetained(const ControlView& view, const ShardAssignment& owner, CheckpointId id)
{
    std::string others;
    for (const CheckpointId one : restorableCheckpoints(view, owner))
        others += (others.empty() ? "" : ", ") + std::to_string(one.value);
    return {Errc::kNotFound, "checkpoint " + std::to_string(id.value) + " of " + nameOf(owner.shard)
                                 + " is not retained: "
                                 + (others.empty() ? "the shard has no retained checkpoints"
                                                   : "use one of " + others)
                                 + "; create a savepoint to keep a checkpoint"};
}

}  // namespace

std::vector<CheckpointId> restorableCheckpoints(const ControlView& view,
                                                const ShardAssignment& owner)
{
    return restorableCheckpoints(view.state, owner, view.edge.of(owner.shard).deletedN);
}

Result<std::vector<CheckpointInfo>> restorableChain(const ControlView& view, ShardId shard,
                                                    CheckpointId id)
{
    const ShardAssignment* owner = view.owner(shard);
    if (owner == nullptr) return errorOf(ErrorReason::kNoSuchShard, {shard.value});
    if (!isSettled(view.state, *owner)) {
        return errorOf(ErrorReason::kShardResharding, {shard.value});
    }
    const Savepoint* savepoint = findSavepoint(view.state, shard, id);
    std::vector<CheckpointInfo> chain =
        savepoint != nullptr ? savepoint->chain() : view.checkpoints.chain(shard, id);
    if (chain.empty()) return notRetained(view, *owner, id);
    const CheckpointInfo& info = chain.back();
    if (info.slotsSince != owner->slotsSince) {
        return errorOf(ErrorReason::kCheckpointBeforeReshard,
                       {describeCheckpoint(info), shard.value});
    }
    if (savepoint == nullptr && info.state == CheckpointState::kInvalidated)
        return notRetained(view, *owner, id);
    const FrameNo deletedN = view.edge.of(shard).deletedN;
    if (info.n < deletedN) return framesDeleted(shard, info.n + 1, deletedN);
    return chain;
}

std::vector<SavepointSnapshot> savepointSnapshots(const ControlView& view)
{
    std::vector<SavepointSnapshot> all;
    for (const Savepoint& savepoint : view.state.savepoints) {
        const CheckpointInfo& info = savepoint.checkpoint;
        all.push_back(snapshotOf(view.state, savepoint, view.edge.of(info.shard).deletedN));
        if (const HeldFrames* held = heldFor(view, info)) all.back().boxBytes = held->bytes;
    }
    return all;
}

FrameNo truncationLimit(const ControlView& view, ShardId shard)
{
    FrameNo limit = std::numeric_limits<FrameNo>::max();
    for (const Savepoint& savepoint : view.state.savepoints) {
        const CheckpointInfo& info = savepoint.checkpoint;
        if (info.shard == shard && heldFor(view, info) == nullptr
            && stateOf(view.state, savepoint) != SavepointState::kResharded)
            limit = std::min(limit, info.n);
    }
    return limit;
}

std::string describeCheckpoint(const CheckpointInfo& info)
{
    return "checkpoint " + std::to_string(info.id.value) + " (frame " + std::to_string(info.n)
           + ", offset " + std::to_string(info.offset) + ")";
}

Error framesDeleted(ShardId shard, FrameNo first, FrameNo last)
{
    return errorOf(ErrorReason::kFramesExpired, {first, last, shard.value});
}

}  // namespace foreshard
