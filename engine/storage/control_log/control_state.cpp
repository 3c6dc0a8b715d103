#include "engine/storage/control_log/control_state.h"

#include "engine/common/base/error_catalog.h"
#include "engine/common/base/error_reason.h"
#include "engine/common/base/mutant.h"
#include "engine/common/base/overloaded.h"
#include "engine/storage/control_log/assignment_core.h"
#include "engine/storage/control_log/savepoints.h"

#include <algorithm>
#include <string>

namespace foreshard {
namespace {

std::string nameOf(const CheckpointInfo& info)
{
    return "checkpoint of " + nameOf(info.shard) + " at frame " + std::to_string(info.n);
}

Status checkShard(const ControlState& state, ShardId shard)
{
    if (state.assignment.shards.contains(shard)) return {};
    return errorOf(ErrorReason::kNoSuchShard, {shard.value});
}

// May this checkpoint be listed? Its owner must be the present one, and what it is built on listed.
Status checkListed(const ControlState& state, const CheckpointInfo& info)
{
    FS_TRY_STATUS(checkShard(state, info.shard));
    const ShardAssignment& owner = state.assignment.shards.at(info.shard);
    // A checkpoint that the shard goes back to may have been written by any node, and a first state
    // by every owner of the parent: it is the same each time.
    const bool first = !isBorn(state, owner) && info.n == 0;
    const bool over =
        !first && (info.epoch != owner.epoch || (info.node != owner.node && !info.setsBack));
    if (over && !mutant(Mutant::kIgnoreEpoch)) {
        return Error{Errc::kStale, nameOf(info) + " is from epoch "
                                       + std::to_string(info.epoch.value) + " on node "
                                       + std::to_string(info.node.value)
                                       + ", which no longer owns the shard"};
    }
    if (state.checkpoints.follows(info)) return {};
    if (info.id > state.checkpoints.lastId() && savepointRestoredBy(state, info) != nullptr)
        return {};
    return Error{Errc::kStale,
                 nameOf(info) + " does not follow the committed checkpoints: a newer one "
                                "exists, or its base is invalid"};
}

Status checkJudged(const ControlState& state, const CheckpointsJudged& change)
{
    if (change.state == CheckpointState::kListed)
        return Error{Errc::kInvalid, "a checkpoint cannot return to the unverified state"};
    return checkShard(state, change.shard);
}

Status checkReinstated(const ControlState& state, const CheckpointsReinstated& change)
{
    FS_TRY_STATUS(checkShard(state, change.shard));
    for (const CheckpointId id : change.chain) {
        if (state.checkpoints.find(change.shard, id) != nullptr) continue;
        return Error{Errc::kStale, "checkpoint " + std::to_string(id.value) + " of "
                                       + nameOf(change.shard)
                                       + " is no longer retained: it cannot be reinstated"};
    }
    return {};
}

Status checkLetter(const ControlState& state, const DeadLetter& letter)
{
    FS_TRY_STATUS(checkShard(state, letter.place.shard));
    if (!state.letters.full() || state.letters.has(letter.place.offset)) return {};
    return Error{
        Errc::kUnavailable,
        describe(letter.place) + ": the dead-letter log is full: correct the operator and restart"};
}

Status checkBlob(const ControlState& state, const BlobWritten& blob)
{
    const bool hasRoom = blob.value.empty() || state.blobs.contains(blob.key)
                         || state.blobs.size() < BlobWritten::kKeysMax;
    if (hasRoom && blob.key.size() <= BlobWritten::kKeyBytesMax
        && blob.value.size() <= BlobWritten::kValueBytesMax)
        return {};
    return Error{Errc::kInvalid, "a blob exceeds the limits of the control log"};
}

void applyBlob(ControlState& state, const BlobWritten& blob)
{
    if (blob.value.empty()) {
        state.blobs.erase(blob.key);
    } else {
        state.blobs[blob.key] = blob.value;
    }
}

bool judgesNothing(const ControlState& state, const CheckpointsJudged& change)
{
    return std::all_of(change.ids.begin(), change.ids.end(), [&](CheckpointId id) {
        if (change.state == CheckpointState::kInvalidated
            && supportsSavepoint(state, change.shard, id))
            return false;
        const CheckpointInfo* info = state.checkpoints.find(change.shard, id);
        return info == nullptr || info->state == change.state
               || info->state == CheckpointState::kInvalidated;
    });
}

Status checkAssignment(const ControlState& state, const AssignmentEntry& entry)
{
    FS_TRY_STATUS(checkEntry(state.assignment, entry));
    for (const ShardAssignment& change : entry.shards) {
        const auto known = state.assignment.shards.find(change.shard);
        if (known == state.assignment.shards.end()) continue;
        const bool busy =
            entry.kind == AssignmentEntryKind::kReslot && !isSettled(state, known->second);
        const bool early =
            entry.kind == AssignmentEntryKind::kEnded && !isTakenOver(state, known->second);
        if (busy || early)
            return Error{Errc::kBusy,
                         nameOf(change.shard)
                             + " is already being split or merged: wait until that finishes"};
    }
    return {};
}

void applyAssignment(ControlState& state, const AssignmentEntry& entry)
{
    if (entry.kind == AssignmentEntryKind::kEnded) {
        for (const ShardAssignment& ended : entry.shards) {
            const CheckpointInfo* last = state.checkpoints.newest(ended.shard);
            if (last != nullptr && ended.stage == 0)
                state.assignment.recordsOfEnded += last->recordsApplied;
            state.checkpoints.forget(ended.shard);
        }
    }
    applyEntry(state.assignment, entry);
}

void judge(ControlState& state, const CheckpointsJudged& change)
{
    bool invalidates = false;
    for (const CheckpointId id : change.ids) {
        const bool changed = !state.checkpoints.judge(change.shard, id, change.state).empty();
        invalidates = invalidates || (changed && change.state == CheckpointState::kInvalidated);
        if (change.state == CheckpointState::kInvalidated)
            invalidateSavepoints(state, change.shard, id);
    }
    // A Truncate from before could free frames that the checkpoint before it needs.
    if (invalidates) ++state.fences[change.shard];
    state.checkpoints.prune(change.shard);
}

void reinstate(ControlState& state, const CheckpointsReinstated& change)
{
    for (const CheckpointId id : change.chain) {
        state.checkpoints.restate(change.shard, id, CheckpointState::kVerified);
        reinstateSavepoint(state, id);
    }
    state.checkpoints.prune(change.shard);
}

void list(ControlState& state, const CheckpointInfo& info)
{
    ManifestCore& checkpoints = state.checkpoints;
    if (const Savepoint* restored = savepointRestoredBy(state, info)) {
        reinstateSavepoint(state, restored->checkpoint.id);
        const CheckpointInfo* listed = checkpoints.find(info.shard, restored->checkpoint.id);
        if (listed == nullptr || listed->state == CheckpointState::kInvalidated
            || !checkpoints.follows(info))
            checkpoints.relist(restored->chain());
    }
    FS_CHECK(checkpoints.add(info));
    const bool keepsOther = checkpoints.keepMin() != info.keepMin;
    checkpoints.setKeepMin(info.keepMin);
    if (keepsOther) {
        checkpoints.prune();
    } else {
        checkpoints.prune(info.shard);
    }
}

}  // namespace

bool isBorn(const ControlState& state, const ShardAssignment& shard)
{
    return !shard.parent.there() || state.checkpoints.of(shard.shard).size() >= kBirthCopies;
}

bool hasLostState(const ControlState& state, const ShardAssignment& shard)
{
    if (!shard.parent.there() && shard.slotsSince == Epoch{}) return false;
    const CheckpointInfo* newest = state.checkpoints.newest(shard.shard);
    if (newest == nullptr && shard.parent.there()) return isBorn(state, shard);
    const Epoch since = newest == nullptr ? Epoch{} : newest->slotsSince;
    return ownHistorySince(state.assignment, shard.shard) > since;
}

Epoch ownHistorySince(const AssignmentState& assignment, ShardId shard)
{
    Epoch since;
    for (const auto& [id, ended] : assignment.ended)
        if (ended.into.shard == shard) since = std::max(since, ended.into.since);
    return since;
}

bool isThroughSeam(const ControlState& state, const ShardAssignment& shard)
{
    if (shard.slotsSince == Epoch{}) return true;
    const CheckpointInfo* newest = state.checkpoints.newest(shard.shard);
    return newest != nullptr && newest->slotsSince >= shard.slotsSince;
}

bool isSettled(const ControlState& state, const ShardAssignment& shard)
{
    if (shard.into.there() || !isBorn(state, shard) || !isThroughSeam(state, shard)) return false;
    // A split or merge gives a seam to the shard that stays: without one, no other waits for it.
    if (shard.slotsSince == Epoch{}) return true;
    const auto& all = state.assignment.shards;
    return std::none_of(all.begin(), all.end(), [&](const auto& one) {
        const ShardAssignment& other = one.second;
        return other.into.shard == shard.shard
               || (other.parent.shard == shard.shard && !isBorn(state, other));
    });
}

bool isSavedTwice(const ControlState& state, const ShardAssignment& shard)
{
    const std::vector<CheckpointInfo>& list = state.checkpoints.of(shard.shard);
    return std::count_if(list.begin(), list.end(),
                         [&shard](const CheckpointInfo& info) {
                             return info.state == CheckpointState::kVerified
                                    && info.slotsSince >= shard.slotsSince;
                         })
           >= 2;
}

bool isTakenOver(const ControlState& state, const ShardAssignment& shard)
{
    const auto by = state.assignment.shards.find(shard.into.shard);
    return by != state.assignment.shards.end() && isSavedTwice(state, by->second);
}

Status check(const ControlState& state, const ControlChange& change)
{
    return std::visit(Overloaded{
                          [&](const AssignmentEntry& c) { return checkAssignment(state, c); },
                          [&](const CheckpointListed& c) { return checkListed(state, c.info); },
                          [&](const CheckpointsJudged& c) { return checkJudged(state, c); },
                          [&](const CheckpointsReinstated& c) { return checkReinstated(state, c); },
                          [&](const DeadLetter& c) { return checkLetter(state, c); },
                          [&](const FenceRaised& c) { return checkShard(state, c.shard); },
                          [](const RosterChanged&) { return Status{}; },
                          [&](const BlobWritten& c) { return checkBlob(state, c); },
                          [&](const SavepointChanged& c) { return checkSavepoint(state, c); },
                      },
                      change);
}

Status checkReaches(const ControlState& state, const FrameEntry& frame, const std::string& log)
{
    if (frame.shard == kNoShard) return {};  // a placeholder (partition/log/FORMAT.md)
    const auto reaches = [&frame](const std::map<ShardId, ShardAssignment>& shards) {
        const auto owner = shards.find(frame.shard);
        return owner != shards.end() && frame.epoch <= owner->second.epoch;
    };
    if (reaches(state.assignment.shards) || reaches(state.assignment.ended)) return {};
    return Error{Errc::kCorrupt,
                 "the control log in " + log + " ends before epoch "
                     + std::to_string(frame.epoch.value) + " of " + nameOf(frame.shard)
                     + ", to which frame " + std::to_string(frame.n)
                     + " belongs: the log's end is damaged or lost",
                 ErrorReason::kFileLost}
        .withAdvice("restore it from a backup");
}

bool changesNothing(const ControlState& state, const ControlChange& change)
{
    if (const auto* judged = std::get_if<CheckpointsJudged>(&change))
        return judgesNothing(state, *judged);
    const auto* letter = std::get_if<DeadLetter>(&change);
    return letter != nullptr && state.letters.has(letter->place.offset);
}

void apply(ControlState& state, const ControlEntry& entry)
{
    FS_CHECK(entry.index == state.index + 1);
    state.index = entry.index;
    std::visit(Overloaded{
                   [&](const AssignmentEntry& c) { applyAssignment(state, c); },
                   [&](const CheckpointListed& c) { list(state, c.info); },
                   [&](const CheckpointsJudged& c) { judge(state, c); },
                   [&](const CheckpointsReinstated& c) { reinstate(state, c); },
                   [&](const DeadLetter& c) { state.letters.add(c); },
                   [&](const FenceRaised& c) { ++state.fences[c.shard]; },
                   [&](const RosterChanged& c) { state.roster = c.roster; },
                   [&](const BlobWritten& c) { applyBlob(state, c); },
                   [&](const SavepointChanged& c) { applySavepoint(state, c, entry.wallMs); },
               },
               entry.change);
}

ControlSnapshot headOf(const ControlState& state)
{
    ControlSnapshot head;
    head.index = state.index;
    head.version = state.assignment.version;
    head.routing = state.assignment.routing;
    head.policy = state.assignment.policy;
    head.nodes = state.assignment.nodes;
    for (const auto& [id, shard] : state.assignment.shards)
        head.shards.push_back(shard);
    for (const auto& [id, shard] : state.assignment.ended)
        head.ended.push_back(shard);
    head.recordsOfEnded = state.assignment.recordsOfEnded;
    head.plans = state.assignment.plans;
    for (const auto& [index, plan] : state.assignment.open)
        head.open.push_back(plan);
    head.cordoned.assign(state.assignment.cordoned.begin(), state.assignment.cordoned.end());
    head.balance = state.assignment.balance;
    for (const auto& [id, fence] : state.fences)
        head.fences.push_back({id, fence});
    head.lastCheckpoint = state.checkpoints.lastId();
    head.keepMin = state.checkpoints.keepMin();
    head.roster = state.roster;
    for (const auto& [key, value] : state.blobs)
        head.blobs.push_back({key, value});
    head.savepoints = state.savepoints;
    return head;
}

void takeHead(ControlState& state, const ControlSnapshot& head)
{
    state.index = head.index;
    state.assignment.version = head.version;
    state.assignment.routing = head.routing;
    state.assignment.policy = head.policy;
    state.assignment.nodes = head.nodes;
    for (const ShardAssignment& shard : head.shards) {
        state.assignment.shards[shard.shard] = shard;
        state.assignment.stages = std::max(state.assignment.stages, shard.stage);
    }
    for (const ShardAssignment& shard : head.ended)
        state.assignment.ended[shard.shard] = shard;
    state.assignment.recordsOfEnded = head.recordsOfEnded;
    state.assignment.plans = head.plans;
    for (const OpenPlan& plan : head.open)
        state.assignment.open[plan.index] = plan;
    state.assignment.cordoned.insert(head.cordoned.begin(), head.cordoned.end());
    state.assignment.balance = head.balance;
    for (const ShardFence& one : head.fences)
        state.fences[one.shard] = one.fence;
    state.checkpoints.setKeepMin(head.keepMin);
    state.roster = head.roster;
    state.savepoints = head.savepoints;
    for (const BlobWritten& blob : head.blobs)
        applyBlob(state, blob);
}

}  // namespace foreshard
