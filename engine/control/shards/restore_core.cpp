#include "engine/control/shards/restore_core.h"

#include "engine/common/base/error_catalog.h"
#include "engine/storage/control_log/savepoints.h"
#include "engine/control/shards/restore_points.h"
#include "engine/control/view/command_reply.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr Nanos kAskAgain = 100ms;
constexpr Nanos kPatience = 10s;
// A chain is asked for again when it could have been read at this rate, and given up after as many
// tries.
constexpr Nanos kReadAgain = 2s;
constexpr std::uint64_t kReadBytesPerSecond = 4U << 20U;
constexpr int kReads = 5;
// The edge may have to search the indexes of all segments.
constexpr std::uint64_t kSearchBytesPerSecond = 256U << 20U;

Error hasLeftTheList(const CheckpointInfo& info)
{
    return errorOf(ErrorReason::kCheckpointExpired, {describeCheckpoint(info), info.shard.value});
}

Nanos readAgainAfter(const std::vector<CheckpointInfo>& chain)
{
    std::uint64_t bytes = 0;
    for (const CheckpointInfo& info : chain)
        bytes += info.bytes;
    return kReadAgain + std::chrono::milliseconds(bytes * 1000 / kReadBytesPerSecond);
}

}  // namespace

RestoreCore::RestoreCore(const ControlView& view, OwnershipCore& ownership,
                         std::set<ShardId>& settingBack, std::uint64_t firstRead)
    : view_(view), ownership_(ownership), settingBack_(settingBack), nextRead_(firstRead)
{
}

Result<std::vector<CheckpointInfo>> RestoreCore::restorable(const RestoreCommand& restore) const
{
    const ShardId shard = restore.shard;
    if (ownership_.activeMove(shard) != nullptr || restores_.contains(shard)) {
        return errorOf(ErrorReason::kShardMoving, {shard.value});
    }
    return restorableChain(view_, shard, restore.checkpoint);
}

void RestoreCore::begin(Instant now, const std::string& from, const Command& command,
                        const RestoreCommand& restore, Effects& effects)
{
    const auto chain = restorable(restore);
    if (!chain.ok()) return effects.send(from, refused(view_.assignment, command, chain.error()));
    Restore& begun = restores_[restore.shard];
    begun.from = from;
    begun.command = command;
    begun.to = chain->back();
    begun.chain = *chain;
    begun.readId = nextRead_++;
    begun.began = now;
    settingBack_.insert(restore.shard);
    step(now, effects);
}

void RestoreCore::step(Instant now, Effects& effects)
{
    std::vector<ShardId> late;
    for (auto& [id, restore] : restores_) {
        if (restore.phase == Phase::kFencing && now - restore.began > kPatience) late.push_back(id);
        const bool asks = restore.phase == Phase::kReading || restore.phase == Phase::kRetaining;
        // A listing under way may free frames that the restore needs: wait for it.
        if (!asks || view_.pending.any(id)) continue;
        const bool reads = restore.phase == Phase::kReading;
        const Nanos again = reads ? readAgainAfter(restore.chain) : kAskAgain;
        const std::chrono::seconds search(view_.edge.report().boxBytes / kSearchBytesPerSecond);
        const Nanos patience = reads ? kReads * again : kPatience + search;
        if (now - restore.began > patience) late.push_back(id);
        if (restore.lastAsked.nanos != 0 && now - restore.lastAsked < again) continue;
        restore.lastAsked = now;
        if (reads) {
            effects.send("query", ScrubRequest{restore.readId, restore.chain});
        } else {
            effects.send("edge",
                         Retain{id, view_.fence(id), restore.to.n + 1, restore.command.dryRun});
        }
    }
    for (const ShardId id : late) {
        const Phase phase = restores_.at(id).phase;
        const std::string why =
            phase == Phase::kReading   ? ": its checkpoint was not verified in time"
            : phase == Phase::kFencing ? ": the control log is not accepting writes"
                                       : ": the buffer boxes are not responding";
        refuse(id, Error{Errc::kTimeout, "restore " + nameOf(id) + why + ": try again in a moment"},
               effects);
    }
}

bool RestoreCore::chainRead(Instant now, const ScrubReply& reply, Effects& effects)
{
    const auto found =
        std::find_if(restores_.begin(), restores_.end(),
                     [&reply](const auto& entry) { return entry.second.readId == reply.id; });
    if (found == restores_.end()) return false;
    auto& [id, restore] = *found;
    if (restore.phase != Phase::kReading) return true;  // a second answer
    if (reply.bad.value != 0) {
        refuse(id,
               leftTheList(restore.to) ? hasLeftTheList(restore.to) : Error{reply.code, reply.text},
               effects);
        return true;
    }
    restore.phase = Phase::kFencing;
    restore.began = now;
    const Ticket ticket = ticketFor(ControlPart::kRestoreFence, id);
    restore.fenceTicket = ticket.number;
    effects.add(RaiseFence{id, ticket});
    return true;
}

void RestoreCore::fenceRaised(Instant now, std::uint64_t number, const Status& status,
                              Effects& effects)
{
    const ShardId id = shardOf(number);
    if (!status.ok()) return effects.fail(status.error().during("raise a truncation fence"));
    const auto found = restores_.find(id);
    // The restore was given up meanwhile, and another one may have begun.
    if (found == restores_.end() || found->second.fenceTicket != number) return;
    Restore& restore = found->second;
    restore.phase = Phase::kRetaining;
    restore.began = now;  // the edge gets all of kPatience
    restore.lastAsked = {};
    step(now, effects);
}

// A listing under way may have made the log forget the checkpoint, or it was invalidated.
bool RestoreCore::leftTheList(const CheckpointInfo& info) const
{
    if (findSavepoint(view_.state, info.shard, info.id) != nullptr) return false;
    const CheckpointInfo* listed = view_.checkpoints.find(info.shard, info.id);
    return listed == nullptr || listed->state == CheckpointState::kInvalidated;
}

void RestoreCore::retained(const Retained& retained, Effects& effects)
{
    const ShardId id = retained.shard;
    const auto found = restores_.find(id);
    if (found == restores_.end()) return;
    const Restore& restore = found->second;
    if (restore.phase != Phase::kRetaining || retained.fence != view_.fence(id)) return;
    if (retained.failure) return refuse(id, *retained.failure, effects);
    if (retained.missingFirst != 0)
        return refuse(id, framesDeleted(id, retained.missingFirst, retained.missingLast), effects);
    if (leftTheList(restore.to)) return refuse(id, hasLeftTheList(restore.to), effects);
    if (restore.command.dryRun) {
        const FrameNo frames = retained.lastN > restore.to.n ? retained.lastN - restore.to.n : 0;
        return end(
            id,
            accepted(view_.assignment, restore.command,
                     "dry run: " + nameOf(id) + ": restore to " + describeCheckpoint(restore.to)
                         + ", replays " + std::to_string(frames) + " frames"),
            effects);
    }
    if (!view_.pending.any(id)) commit(id, effects);
}

void RestoreCore::commit(ShardId id, Effects& effects)
{
    Restore& restore = restores_.at(id);
    restore.phase = Phase::kOwning;
    restore.owner = view_.assignment.shards.at(id);
    restore.owner.epoch = Epoch{restore.owner.epoch.value + 1};
    AssignmentEntry entry;
    entry.kind = AssignmentEntryKind::kAssign;
    entry.actor = restore.command.actor;
    entry.reason = "restored to " + describeCheckpoint(restore.to);
    entry.shards = {restore.owner};
    effects.add(ProposeAssignment{std::move(entry), restore.command.expectVersion,
                                  ticketFor(ControlPart::kRestoreOwner, id)});
}

void RestoreCore::committed(Instant now, std::uint64_t number, const Result<LogIndex>& index,
                            Effects& effects)
{
    const ShardId id = shardOf(number);
    Restore& restore = restores_.at(id);
    const bool overtaken = !index.ok() && index.error().code == Errc::kStale;
    if (overtaken && restore.command.expectVersion == 0) {
        restore.phase = Phase::kRetaining;  // a recovery has given the shard a new epoch meanwhile
        return;
    }
    if (!index.ok()) return refuse(id, index.error(), effects);
    ownership_.setBack(now, id);
    restore.phase = Phase::kListing;
    CheckpointInfo info = restore.to;
    info.epoch = restore.owner.epoch;
    info.setsBack = true;
    info.state = CheckpointState::kVerified;  // its chain was read back in the first phase
    info.wallMs = 0;                          // when it is listed
    info.reason = CheckpointReason::kRestore;
    effects.add(ListCheckpoint{std::move(info), ticketFor(ControlPart::kRestoreListing, id)});
}

void RestoreCore::listed(Instant now, std::uint64_t number, const Result<CheckpointInfo>& info,
                         Effects& effects)
{
    const ShardId id = shardOf(number);
    // The checkpoint was invalidated meanwhile: in its new epoch the shard restores the newest one.
    if (!info.ok() && info.error().code == Errc::kStale) return refuse(id, info.error(), effects);
    if (!info.ok())
        return effects.fail(info.error().during("commit a restored checkpoint to the control log"));
    const Restore& restore = restores_.at(id);
    effects.add(NoteCheckpoint{*info});
    const std::string text = nameOf(id) + " is restored to " + describeCheckpoint(restore.to)
                             + " at epoch " + std::to_string(info->epoch.value) + ", requested by "
                             + restore.command.actor;
    effects.say(EventSeverity::kWarning, EventCode::kShardRestored, text);
    ownership_.routes().send(now, effects);
    end(id, accepted(view_.assignment, restore.command, text), effects);
    ownership_.assignNow(now, id, effects);
}

void RestoreCore::refuse(ShardId id, const Error& error, Effects& effects)
{
    end(id, refused(view_.assignment, restores_.at(id).command, error), effects);
}

void RestoreCore::end(ShardId id, CommandReply answer, Effects& effects)
{
    effects.send(restores_.at(id).from, std::move(answer));
    restores_.erase(id);
    // Truncation goes on from here; every Truncate from before the raised fence stays void.
    settingBack_.erase(id);
}

Ticket RestoreCore::ticketFor(ControlPart part, ShardId shard)
{
    const std::uint64_t number = nextTicket_++;
    tickets_[number] = shard;
    return {part, number};
}

ShardId RestoreCore::shardOf(std::uint64_t number) { return tickets_.extract(number).mapped(); }

}  // namespace foreshard
