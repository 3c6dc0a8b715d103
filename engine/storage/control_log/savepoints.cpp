#include "engine/storage/control_log/savepoints.h"

#include "engine/common/base/error_catalog.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <set>

namespace foreshard {
namespace {

template <class Predicate>
const Savepoint* firstSavepoint(const ControlState& state, Predicate matches)
{
    const auto found = std::ranges::find_if(state.savepoints, matches);
    return found == state.savepoints.end() ? nullptr : &*found;
}

bool dependsOn(const Savepoint& savepoint, ShardId shard, CheckpointId id)
{
    return savepoint.checkpoint.shard == shard
           && (savepoint.checkpoint.id == id
               || std::ranges::count(savepoint.bases, id, &CheckpointInfo::id) > 0);
}

Status checkNewName(const ControlState& state, const std::string& name)
{
    if (name.empty() || name.size() > Savepoint::kNameBytesMax || printable(name) != name) {
        return Error{Errc::kInvalid, "the savepoint name is invalid: use 1 to "
                                         + std::to_string(Savepoint::kNameBytesMax)
                                         + " bytes of printable text"};
    }
    if (findSavepoint(state, name) == nullptr) return {};
    return errorOf(ErrorReason::kSavepointExists, {name});
}

}  // namespace

const Savepoint* findSavepoint(const ControlState& state, const std::string& name)
{
    return firstSavepoint(state, [&](const Savepoint& one) { return one.name == name; });
}

const Savepoint* findSavepoint(const ControlState& state, ShardId shard, CheckpointId checkpoint)
{
    return firstSavepoint(state, [&](const Savepoint& one) {
        return one.checkpoint.shard == shard && one.checkpoint.id == checkpoint;
    });
}

Result<const Savepoint*> savepointNamed(const ControlState& state, const std::string& name)
{
    if (const Savepoint* savepoint = findSavepoint(state, name)) return savepoint;
    return errorOf(ErrorReason::kNoSuchSavepoint, {printable(name)});
}

const Savepoint* savepointRestoredBy(const ControlState& state, const CheckpointInfo& info)
{
    if (!info.setsBack) return nullptr;
    return firstSavepoint(state, [&](const Savepoint& one) {
        const CheckpointInfo& saved = one.checkpoint;
        return saved.shard == info.shard && saved.file == info.file
               && saved.position == info.position && saved.crc == info.crc
               && saved.base == info.base && stateOf(state, one) != SavepointState::kResharded;
    });
}

SavepointState stateOf(const ControlState& state, const Savepoint& savepoint, FrameNo deletedN)
{
    const CheckpointInfo& saved = savepoint.checkpoint;
    const auto owner = state.assignment.shards.find(saved.shard);
    if (owner == state.assignment.shards.end() || owner->second.slotsSince != saved.slotsSince)
        return SavepointState::kResharded;
    if (saved.n < deletedN) return SavepointState::kRecordsDeleted;
    return saved.state == CheckpointState::kInvalidated ? SavepointState::kDamaged
                                                        : SavepointState::kRestorable;
}

SavepointSnapshot snapshotOf(const ControlState& state, const Savepoint& savepoint,
                             FrameNo deletedN)
{
    SavepointSnapshot shown{savepoint.name, savepoint.createdMs, savepoint.checkpoint,
                            stateOf(state, savepoint, deletedN)};
    if (shown.state == SavepointState::kResharded) return shown;
    shown.stateBytes = savepoint.checkpoint.bytes + savepoint.checkpoint.spilledBytes;
    for (const CheckpointInfo& base : savepoint.bases)
        shown.stateBytes += base.bytes;
    return shown;
}

std::vector<CheckpointId> restorableCheckpoints(const ControlState& state,
                                                const ShardAssignment& owner, FrameNo deletedN)
{
    const std::vector<CheckpointInfo>& listed = state.checkpoints.of(owner.shard);
    std::vector<CheckpointId> ids;
    if (owner.into.there()) return ids;
    ids.reserve(listed.size());
    for (const CheckpointInfo& info : listed) {
        if (info.state != CheckpointState::kInvalidated && info.slotsSince == owner.slotsSince
            && info.n >= deletedN)
            ids.push_back(info.id);
    }
    return ids;
}

std::vector<CheckpointInfo> pinnedCheckpoints(const ControlState& state)
{
    std::vector<CheckpointInfo> pinned;
    for (const Savepoint& savepoint : state.savepoints) {
        if (stateOf(state, savepoint) == SavepointState::kResharded) continue;
        pinned.insert(pinned.end(), savepoint.bases.begin(), savepoint.bases.end());
        pinned.push_back(savepoint.checkpoint);
    }
    return pinned;
}

HoldFrames frameHolds(const ControlState& state)
{
    std::set<FrameHold> holds;
    for (const Savepoint& savepoint : state.savepoints) {
        if (stateOf(state, savepoint) != SavepointState::kResharded)
            holds.insert({savepoint.checkpoint.shard, savepoint.checkpoint.n});
    }
    return {state.index, {holds.begin(), holds.end()}};
}

Status checkSavepoint(const ControlState& state, const SavepointChanged& change)
{
    if (change.checkpoint.value == 0) {
        const auto released = savepointNamed(state, change.name);
        return released.ok() ? Status{} : Status{released.error()};
    }
    FS_TRY_STATUS(checkNewName(state, change.name));
    if (state.savepoints.size() >= Savepoint::kCountMax) {
        return errorOf(ErrorReason::kTooManySavepoints, {Savepoint::kCountMax});
    }
    const std::vector<CheckpointInfo> chain =
        state.checkpoints.chain(change.shard, change.checkpoint);
    if (!chain.empty() && chain.front().kind == CheckpointKind::kFull
        && chain.back().state != CheckpointState::kInvalidated)
        return {};
    return Error{Errc::kNotFound, "checkpoint " + std::to_string(change.checkpoint.value) + " of "
                                      + nameOf(change.shard) + " has expired: use a later one"};
}

void applySavepoint(ControlState& state, const SavepointChanged& change, WallMillis now)
{
    if (change.checkpoint.value == 0) {
        std::erase_if(state.savepoints,
                      [&](const Savepoint& one) { return one.name == change.name; });
        return;
    }
    const std::vector<CheckpointInfo> chain =
        state.checkpoints.chain(change.shard, change.checkpoint);
    FS_CHECK(!chain.empty());
    state.savepoints.push_back({change.name, now, chain.back(), {chain.begin(), chain.end() - 1}});
}

bool supportsSavepoint(const ControlState& state, ShardId shard, CheckpointId id)
{
    return std::ranges::any_of(state.savepoints, [&](const Savepoint& one) {
        return dependsOn(one, shard, id) && stateOf(state, one) == SavepointState::kRestorable;
    });
}

void invalidateSavepoints(ControlState& state, ShardId shard, CheckpointId id)
{
    for (Savepoint& one : state.savepoints)
        if (dependsOn(one, shard, id)) one.checkpoint.state = CheckpointState::kInvalidated;
}

void reinstateSavepoint(ControlState& state, CheckpointId checkpoint)
{
    for (Savepoint& one : state.savepoints)
        if (one.checkpoint.id == checkpoint) one.checkpoint.state = CheckpointState::kVerified;
}

}  // namespace foreshard
