#include "engine/control/shards/ownership_core.h"

#include "engine/storage/control_log/unsettled.h"
#include "engine/control/shards/assign_message.h"
#include "engine/control/shards/follower_outputs.h"
#include "engine/common/model/addresses.h"

#include <algorithm>
#include <set>
#include <utility>

namespace foreshard {
namespace {

std::string restoringText(std::size_t shards)
{
    return std::to_string(shards) + (shards == 1 ? " shard is" : " shards are") + " being restored";
}

constexpr Nanos kAssignAgain = 200ms;

std::int64_t millis(Nanos span) { return static_cast<std::int64_t>(toMillis(span)); }

void noteMove(Instant now, const MoveCore& move, Effects& effects)
{
    MoveSnapshot snapshot;
    snapshot.plan = move.plan();
    snapshot.shard = move.shard();
    snapshot.from = move.from();
    snapshot.to = move.to();
    snapshot.phase = move.phase();
    snapshot.pauseMs = millis(move.pause(now));
    snapshot.committedAt = move.committedAt();
    effects.add(NoteMove{std::move(snapshot)});
}

// Of what was proposed: the owners that have had no later epoch meanwhile.
std::vector<ShardAssignment> stillAtEpochBefore(const ControlView& view,
                                                const std::vector<ShardAssignment>& proposed)
{
    std::vector<ShardAssignment> owners;
    for (const ShardAssignment& shard : proposed) {
        const ShardAssignment* owner = view.owner(shard.shard);
        const Epoch before{shard.epoch.value - 1};
        if (owner != nullptr && owner->epoch == before) owners.push_back(*owner);
    }
    return owners;
}

// Null: none is under way.
auto* moveOf(auto& moves, ShardId shard)
{
    const auto it = std::ranges::find_if(
        moves, [shard](const MoveCore& move) { return move.shard() == shard && !move.over(); });
    return it == moves.end() ? nullptr : &*it;
}

// What was set back to an older checkpoint has not begun with that yet, perhaps.
bool hasKept(const ControlView& view, const ShardAssignment& owner, const NodeShardReport* entry)
{
    const CheckpointInfo* newest = view.checkpoints.newest(owner.shard);
    const bool setBack = newest != nullptr && newest->setsBack;
    return entry != nullptr && entry->epoch == owner.epoch && !setBack;
}

// The shard goes to the move's target as soon as its owner is gone.
bool mayLeave(const ControlView& view, const MoveCore* move, const ShardAssignment& owner)
{
    return move != nullptr && move->fromEpoch() == owner.epoch && isSettled(view.state, owner);
}

// `shards` and those that the node is about to get; in the order of the map.
std::vector<const ShardAssignment*> concerning(const ControlView& view, const NodeReport& report,
                                               std::vector<ShardId> shards,
                                               const std::vector<MoveCore>& moves)
{
    for (const MoveCore& move : moves) {
        if (move.to() == report.node && !std::ranges::binary_search(shards, move.shard()))
            shards.insert(std::ranges::lower_bound(shards, move.shard()), move.shard());
    }
    std::vector<const ShardAssignment*> owners;
    for (const ShardId id : shards)
        if (const ShardAssignment* owner = view.owner(id)) owners.push_back(owner);
    return owners;
}

std::vector<const NodeShardReport*> sortedEntries(const NodeReport& report)
{
    std::vector<const NodeShardReport*> has;
    for (const NodeShardReport& shard : report.shards)
        has.push_back(&shard);
    if (!std::ranges::is_sorted(has, {}, &NodeShardReport::shard))
        std::ranges::stable_sort(has, {}, &NodeShardReport::shard);
    return has;
}

// What a merge has ended, and what the node follows in vain.
void revokeUnwanted(const ControlView& view, const OwnershipCore& ownership,
                    const std::vector<ShardId>& owned, const NodeReport& report, Effects& effects)
{
    auto next = owned.begin();
    for (const NodeShardReport& entry : report.shards) {
        next = std::find_if(next, owned.end(), [&entry](ShardId id) { return id >= entry.shard; });
        if ((next == owned.end() || *next != entry.shard) && view.owner(entry.shard) == nullptr)
            effects.send(nodeAddress(report.node), Revoke{entry.shard, entry.epoch});
    }
    for (const NodeShardReport& entry : report.followers) {
        const MoveCore* move = ownership.activeMove(entry.shard);
        const bool wanted = move != nullptr ? move->to() == report.node
                                            : ownership.standbys().of(entry.shard) == report.node;
        if (!wanted) effects.send(nodeAddress(report.node), Revoke{entry.shard, entry.epoch});
    }
}

// The clock starts with the process, so the default instant may be recent; it means "never".
bool wasJustTold(const ControlView& view, Instant now, Instant told)
{
    // A node takes seconds to start thousands of shards, and repeated orders would delay it.
    const Nanos patience = kAssignAgain * (1 + std::ssize(view.assignment.shards) / 1024);
    return told != Instant{} && now - told < patience;
}

// `told`: when the target was told last.
void letFollow(const ControlView& view, const LoadTracker& loads, Instant now, const MoveCore& move,
               Instant& told, Effects& effects)
{
    const ShardId id = move.shard();
    const ShardAssignment& owner = view.assignment.shards.at(id);
    if (view.pending.any(id) || wasJustTold(view, now, told) || !isSettled(view.state, owner))
        return;
    told = now;
    effects.send(nodeAddress(move.to()), followFor(view, owner, loads.of(id).interval.ms));
}

// `owner` becomes what the entry makes of it.
AssignmentEntry entryOf(const MoveCore& move, ShardAssignment& owner)
{
    AssignmentEntry entry;
    entry.plan = move.plan();
    entry.group = move.group();
    entry.actor = move.actor();
    entry.reason =
        nameOf(move.shard()) + " moves from " + nameOf(owner.node) + " to " + nameOf(move.to());
    owner.node = move.to();
    owner.box = BoxId{move.to().value};
    owner.epoch = Epoch{owner.epoch.value + 1};
    entry.shards = {owner};
    return entry;
}

void sayLive(Instant now, const MoveCore& move, Effects& effects)
{
    effects.say(EventSeverity::kInfo, EventCode::kMoveFinished,
                nameOf(move.shard()) + " is live on " + nameOf(move.to()) + " after a pause of "
                    + std::to_string(millis(move.pause(now))) + " ms, committed at index "
                    + std::to_string(move.committedAt()));
}

// On a machine of a cluster, kNodeKilled includes an orderly stop.
std::string causeText(RestoreCause cause, bool inCluster)
{
    return inCluster && cause == RestoreCause::kNodeKilled ? "node exited" : nameOf(cause);
}

// "node 3 and 19 more stay away (node silent): 2000 shards restore on 180 other nodes".
std::pair<RestoreCause, std::string> whySpread(const ControlView& view, const Placement& placement,
                                               const std::vector<ShardAssignment>& homes)
{
    std::set<NodeId> from;
    std::set<NodeId> to;
    for (const ShardAssignment& home : homes) {
        from.insert(view.owner(home.shard)->node);
        to.insert(home.node);
    }
    const RestoreCause cause = placement.absenceOf(*from.begin()).cause;
    const std::string stay =
        from.size() == 1 ? " remains" : " and " + std::to_string(from.size() - 1) + " more remain";
    const std::string where =
        to.size() == 1 ? nameOf(*to.begin()) : std::to_string(to.size()) + " other nodes";
    return {cause, nameOf(*from.begin()) + stay + " unavailable (" + causeText(cause, true) + "): "
                       + restoringText(homes.size()) + " on " + where};
}

}  // namespace

OwnershipCore::OwnershipCore(const ControlView& view, const LoadTracker& loads, bool endedWell)
    : view_(view),
      loads_(loads),
      endedWell_(endedWell),
      placement_(view, loads),
      standbys_(view, loads, placement_),
      routes_(view)
{
}

void OwnershipCore::begin(Instant began, bool adopts)
{
    for (const auto& [id, owner] : view_.assignment.shards) {
        shards_[id].downSince = began;
        shards_[id].adopts = adopts;
    }
}

void OwnershipCore::reconcile(Instant now, const NodeReport& report, Effects& effects)
{
    std::vector<ShardAssignment> unowned;
    const std::vector<const NodeShardReport*> has = sortedEntries(report);
    auto next = has.begin();
    const std::vector<ShardId> open = owned_.toReconcile(
        report, view_.assignment, [this](ShardId id) { return shards_[id].adopts; });
    for (const ShardAssignment* one : concerning(view_, report, open, moves_)) {
        const ShardAssignment& owner = *one;
        const ShardId id = owner.shard;
        next = std::find_if(next, has.end(), [id](const auto* its) { return its->shard > id; });
        const auto* entry = next != has.begin() && next[-1]->shard == id ? next[-1] : nullptr;
        MoveCore* move = moveOf(moves_, id);
        if (owner.node != report.node) {
            if (entry != nullptr) effects.send(nodeAddress(report.node), Revoke{id, entry->epoch});
            if (move != nullptr && move->to() == report.node)
                watchTarget(now, *move, report, effects);
            continue;
        }
        if (std::exchange(shards_[id].adopts, false) && !hasKept(view_, owner, entry)) {
            unowned.push_back(owner);
            shards_[id].downSince = now;
            continue;
        }
        // Until the entry with the new owner is durable the old epoch still stands, but a source
        // that came back must not get it a second time.
        const bool leaving = mayLeave(view_, move, owner);
        const bool lost = entry == nullptr || entry->epoch != owner.epoch;
        if (leaving && lost) move->sourceGone(now);
        if (leaving) continue;
        const bool unaware = entry != nullptr && entry->unborn && isBorn(view_.state, owner);
        const bool waits = unaware || awaitsState(view_, owner);
        if (entry == nullptr || entry->epoch < owner.epoch || waits) assign(now, id, effects);
    }
    takeOver(std::move(unowned), RestoreCause::kStart,
             "control resumed, and " + nameOf(report.node) + " did not have these shards", effects);
    revokeUnwanted(view_, *this, owned_.by(report.node, view_.assignment), report, effects);
    standbys_.reconcile(
        now, report, [this](ShardId shard) { return activeMove(shard) != nullptr; }, effects);
    noteLive(now, report, effects);
}

void OwnershipCore::letStandbysOwn(Instant now, const NodeTable::Return& gone, Effects& effects)
{
    std::vector<ShardAssignment> followed;
    const std::set<ShardId> unsettled = unsettledShards(view_.state);
    for (const auto& [id, owner] : view_.assignment.shards) {
        if (owner.node != gone.node) continue;
        const bool ready = moveOf(moves_, id) == nullptr && !unsettled.contains(id)
                           && !view_.settingBack.contains(id) && standbys_.isReady(id);
        if (!ready || shards_[id].phase == Phase::kTakingOver) continue;
        followed.push_back(owner);
        followed.back().node = *standbys_.of(id);
        followed.back().box = BoxId{followed.back().node.value};
        shards_[id].toStandby = true;
        shards_[id].downSince = gone.downSince;
        shards_[id].detectMs = millis(now - gone.downSince);
    }
    if (followed.empty()) return;
    const std::string what =
        nameOf(gone.node) + " is down: " + causeText(gone.cause, placement_.spreads());
    effects.say(
        EventSeverity::kWarning, EventCode::kFailover,
        what + ": " + std::to_string(followed.size()) + " shards fail over to their standbys");
    takeOver(std::move(followed), gone.cause, what + ", its standbys take over", effects);
}

void OwnershipCore::nodeGone(Instant now, NodeId node, RestoreCause cause, Effects& effects)
{
    for (const auto& [id, owner] : view_.assignment.shards) {
        MoveCore* move = owner.node == node ? moveOf(moves_, id) : nullptr;
        if (mayLeave(view_, move, owner)) move->sourceGone(now);
    }
    const Instant since = placement_.spreads() ? view_.nodes.of(node).downSince : now;
    letStandbysOwn(now, {node, cause, since}, effects);
    step(now, effects);
}

void OwnershipCore::spread(Instant now, Effects& effects)
{
    std::vector<ShardId> stranded = placement_.stranded();
    std::erase_if(stranded, [this](ShardId id) {  // another epoch is on its way: look again then
        const MoveCore* move = activeMove(id);
        return shards_[id].phase == Phase::kTakingOver
               || (move != nullptr && move->phase() == MovePhase::kCommitting);
    });
    if (stranded.empty()) return;
    std::vector<ShardAssignment> homes = placement_.homesFor(stranded);
    if (homes.empty()) return;
    for (const ShardAssignment& home : homes) {
        const Placement::Absence& absence = placement_.absenceOf(view_.owner(home.shard)->node);
        Shard& shard = shards_[home.shard];
        shard.adopts = false;
        shard.downSince = absence.since;
        shard.detectMs = millis(absence.noticed - absence.since);
        if (MoveCore* move = moveOf(moves_, home.shard)) {  // its plan begins it anew, if need be
            move->failed(now);
            noteMove(now, *move, effects);
        }
    }
    const auto [cause, what] = whySpread(view_, placement_, homes);
    effects.say(EventSeverity::kWarning, EventCode::kFailover, what);
    takeOver(std::move(homes), cause, what, effects);
}

void OwnershipCore::nodeReturned(Instant now, const NodeTable::Return& back, Effects& effects)
{
    // Nobody may have seen it go, and a standby may have come up with its owner since.
    letStandbysOwn(now, back, effects);
    std::vector<ShardAssignment> lost;
    for (const auto& [id, owner] : view_.assignment.shards) {
        if (owner.node != back.node || shards_[id].toStandby) continue;
        MoveCore* move = moveOf(moves_, id);
        if (mayLeave(view_, move, owner)) {
            move->sourceGone(back.downSince);  // what it had not saved the target replays
            continue;
        }
        lost.push_back(owner);
        shards_[id].adopts = false;
        shards_[id].downSince = back.downSince;
        shards_[id].detectMs = millis(now - back.downSince);
    }
    const std::string again = nameOf(back.node) + " was restarted";
    effects.say(EventSeverity::kWarning, EventCode::kNodeRestarted,
                again + " (" + causeText(back.cause, placement_.spreads()) + "), "
                    + (lost.empty() ? "and has no shards to restore" : restoringText(lost.size())));
    takeOver(std::move(lost), back.cause, again + ": " + nameOf(back.cause), effects);
}

void OwnershipCore::takeOver(std::vector<ShardAssignment> owners, RestoreCause cause,
                             const std::string& reason, Effects& effects)
{
    if (owners.empty()) return;
    AssignmentEntry entry;
    entry.actor = "recovery";
    entry.reason = reason;
    entry.shards = std::move(owners);
    for (ShardAssignment& shard : entry.shards) {
        shard.epoch = Epoch{shard.epoch.value + 1};
        shards_[shard.shard].cause = cause;
        shards_[shard.shard].phase = Phase::kTakingOver;
    }
    Proposal proposal{entry.shards, cause, reason};
    propose(std::move(entry), std::move(proposal), effects);
}

void OwnershipCore::propose(AssignmentEntry entry, Proposal proposal, Effects& effects)
{
    entry.kind = AssignmentEntryKind::kAssign;
    const std::uint64_t number = nextTicket_++;
    proposals_[number] = std::move(proposal);
    effects.add(ProposeAssignment{std::move(entry), 0, {ControlPart::kOwnership, number}});
}

void OwnershipCore::committed(Instant now, std::uint64_t number, const Result<LogIndex>& index,
                              Effects& effects)
{
    const Proposal proposal = std::move(proposals_.extract(number).mapped());
    if (proposal.isMove) return moveCommitted(now, proposal.shards.front().shard, index, effects);
    for (const ShardAssignment& shard : proposal.shards) {
        Shard& one = shards_[shard.shard];
        one.phase = Phase::kSettled;
        one.standbyBegins = std::exchange(one.toStandby, false) && index.ok();
    }
    // Some of them have had a new owner or epoch meanwhile, or a merge has ended them; the others
    // still need one.
    const bool overtaken =
        !index.ok()
        && (index.error().code == Errc::kStale || index.error().code == Errc::kNotFound);
    if (!index.ok() && !overtaken) return effects.fail(index.error().during("commit a recovery"));
    if (!index.ok())
        takeOver(stillAtEpochBefore(view_, proposal.shards), proposal.cause, proposal.reason,
                 effects);
    routes_.send(now, effects);
    if (!index.ok()) return;
    // Nobody applies them meanwhile.
    for (const ShardAssignment& shard : proposal.shards)
        if (view_.owner(shard.shard) != nullptr) assignNow(now, shard.shard, effects);
}

void OwnershipCore::assign(Instant now, ShardId id, Effects& effects)
{
    Shard& shard = shards_[id];
    // A checkpoint of the old epoch that is being listed belongs into the chain, a record that is
    // being given up must not be applied by the next owner, and a node that came back must not go
    // on in the epoch of its former life: the owner is told once all of that has been settled, and
    // a control that goes on has heard what its nodes have.
    if (view_.pending.any(id) || shard.phase == Phase::kTakingOver || shard.adopts) return;
    const ShardAssignment& owner = view_.assignment.shards.at(id);
    const bool unborn = !isBorn(view_.state, owner)
                        || (hasLostState(view_.state, owner) && !view_.nodesReadBoxes);
    if (unborn || wasJustTold(view_, now, shard.lastAssign)) return;
    shard.lastAssign = now;
    noteRestoreFromNothing(view_, id, effects);
    Assign assign = assignFor(view_, owner, loads_.of(id).interval.ms);
    assign.cause = shard.cause;
    assign.incarnation = view_.nodes.of(owner.node).report.incarnation;
    shard.assignedRecords = assign.chain.empty() ? 0 : assign.chain.back().recordsApplied;
    effects.send(nodeAddress(owner.node), std::move(assign), "assign.sent");
}

void OwnershipCore::watchTarget(Instant now, MoveCore& move, const NodeReport& report,
                                Effects& effects)
{
    if (move.phase() != MovePhase::kFollowing) return;
    const Epoch epoch = view_.assignment.shards.at(move.shard()).epoch;
    const auto found = std::find_if(report.followers.begin(), report.followers.end(),
                                    [&](const NodeShardReport& entry) {
                                        return entry.shard == move.shard() && entry.epoch == epoch;
                                    });
    if (found == report.followers.end())
        return letFollow(view_, loads_, now, move, shards_[move.shard()].lastFollow, effects);
    if (found->state == ShardState::kRestoring) return move.loads(now);
    const NodeShardReport* source = view_.reported(move.shard());
    const std::int64_t behind = source == nullptr ? 0 : found->lagMicros - source->lagMicros;
    const bool isBlocked = passConfirmation(report.node, *found, source, effects);
    // A target that is behind the newest checkpoint would have to restore it as the owner.
    const CheckpointInfo* const newest = view_.checkpoints.newest(move.shard());
    const bool level = found->state == ShardState::kLive && !isBlocked
                       && (newest == nullptr || found->applied >= newest->n);
    move.heard(level, found->applied, now, std::chrono::microseconds(behind));
    if (level) step(now, effects);
}

void OwnershipCore::assignNow(Instant now, ShardId shard, Effects& effects)
{
    shards_[shard].lastAssign = Instant{};
    assign(now, shard, effects);
}

std::optional<RecoverySnapshot> OwnershipCore::recovered(Instant now, const Recovered& recovered)
{
    Shard& shard = shards_[recovered.shard];
    shard.standbyBegins = false;  // it had to restore after all
    // Its first owner, also of a shard that a split has made, or the next one behind a clean end:
    // no recovery.
    const bool wasDown = shard.downSince != Instant{};
    const bool nothing = shard.assignedRecords == 0 && recovered.recordsReplayed == 0;
    const bool starts = recovered.cause == RestoreCause::kStart && (endedWell_ || nothing);
    if (!wasDown || starts) {
        restoresDone_ += shard.assignedRecords > 0 ? 1U : 0U;
        return std::nullopt;
    }
    recoveriesDone_ += recovered.cause == RestoreCause::kMove ? 0U : 1U;
    RecoverySnapshot entry;
    entry.shard = recovered.shard;
    entry.cause = recovered.cause;
    entry.detectMs = shard.detectMs;
    entry.loadMs = recovered.loadMicros / 1000;
    entry.replayMs = recovered.replayMicros / 1000;
    entry.totalMs = millis(now - shard.downSince);
    entry.recordsReplayed = recovered.recordsReplayed;
    shard.detectMs = 0;
    shard.downSince = {};  // what restores it next without a failure is no recovery
    return entry;
}

const MoveCore* OwnershipCore::activeMove(ShardId shard) const { return moveOf(moves_, shard); }

void OwnershipCore::startMove(Instant now, PlanId plan, ShardId id, NodeId to,
                              const std::string& actor, Effects& effects, LogIndex group)
{
    const ShardAssignment& owner = view_.assignment.shards.at(id);
    moves_.emplace_back(plan, id, owner.node, to, owner.epoch, now, actor, group);
    noteMove(now, moves_.back(), effects);
    effects.say(
        EventSeverity::kInfo, EventCode::kMoveStarted,
        nameOf(id) + ": " + nameOf(owner.node) + " to " + nameOf(to) + ", requested by " + actor);
    if (standbys_.movesFollow())
        return letFollow(view_, loads_, now, moves_.back(), shards_[id].lastFollow, effects);
    moves_.back().sourceGone(now);
    step(now, effects);
}

std::size_t OwnershipCore::cancelMoves(Instant now, LogIndex group, ShardId shard, Effects& effects)
{
    std::size_t many = 0;
    for (MoveCore& move : moves_) {
        const bool meant = group != 0 ? move.group() == group : move.shard() == shard;
        if (!meant || !move.cancel(now)) continue;
        ++many;
        noteMove(now, move, effects);
    }
    return many;
}

void OwnershipCore::step(Instant now, Effects& effects)
{
    placement_.watch(now);
    standbys_.choose(now);
    for (MoveCore& move : moves_) {
        // An epoch proposed before the move's is committed first: the move's would be stale, and
        // until its turn comes the source runs in that epoch as if nobody wanted the shard.
        if (shards_[move.shard()].phase == Phase::kTakingOver) continue;
        const ShardAssignment* owner = view_.owner(move.shard());
        if (owner == nullptr) {  // a merge has ended it
            move.failed(now);
            noteMove(now, move, effects);
            continue;
        }
        if (placement_.isGone(move.to()) && move.cancel(now)) {
            noteMove(now, move, effects);
            const std::string why =
                nameOf(move.shard()) + " is not moved: " + nameOf(move.to()) + " is down";
            effects.say(EventSeverity::kWarning, EventCode::kMoveCancelled, why);
            // A source that came back was given no new epoch: the shard was about to leave.
            if (move.hasLostSource()) takeOver({*owner}, RestoreCause::kNodeSilent, why, effects);
            continue;
        }
        // Split or merged meanwhile: that is finished where the shard is.
        if (!isSettled(view_.state, *owner)) continue;
        move.follow(owner->epoch);
        if (move.takeCommit(now)) {
            ShardAssignment next = *owner;
            AssignmentEntry entry = entryOf(move, next);
            Shard& shard = shards_[move.shard()];
            shard.cause = RestoreCause::kMove;
            shard.detectMs = 0;
            shard.downSince = now;
            propose(std::move(entry), {{next}, RestoreCause::kMove, {}, true}, effects);
        }
        noteMove(now, move, effects);
    }
    std::erase_if(moves_, [](const MoveCore& move) { return move.over(); });
}

void OwnershipCore::moveCommitted(Instant now, ShardId id, const Result<LogIndex>& index,
                                  Effects& effects)
{
    MoveCore* move = moveOf(moves_, id);
    if (move == nullptr) return;
    if (index.ok()) {
        move->committed(*index, now);
        routes_.send(now, effects);
        assignNow(now, id, effects);
        effects.send(nodeAddress(move->from()), Revoke{id, move->fromEpoch()});
    } else {
        move->failed(now);
        effects.say(EventSeverity::kError, EventCode::kMoveCancelled,
                    nameOf(id) + " is not moved: " + index.error().message);
    }
    noteMove(now, *move, effects);
    // A log that takes no more could not say who owns a shard after the next crash either.
    if (!index.ok() && index.error().code == Errc::kIo)
        effects.fail(index.error().during("commit a move"));
}

void OwnershipCore::noteLive(Instant now, const NodeReport& report, Effects& effects)
{
    for (const NodeShardReport& entry : report.shards) {
        Shard& shard = shards_[entry.shard];
        const bool goesOn = shard.standbyBegins && entry.state == ShardState::kLive
                            && view_.isOwner(entry.shard, report.node, entry.epoch);
        // What has followed its owner restores nothing, and so says nothing of a recovery.
        if (goesOn) {
            shard.standbyBegins = false;
            ++recoveriesDone_;
            RecoverySnapshot recovery;
            recovery.shard = entry.shard;
            recovery.cause = shard.cause;
            if (placement_.spreads()) recovery.detectMs = shard.detectMs;
            recovery.totalMs = millis(now - shard.downSince);
            effects.add(NoteRecovery{std::move(recovery)});
        }
        MoveCore* move = moveOf(moves_, entry.shard);
        if (move == nullptr || move->to() != report.node || entry.state != ShardState::kLive)
            continue;
        if (!view_.isOwner(entry.shard, report.node, entry.epoch)) continue;
        const bool restoring = move->phase() == MovePhase::kRestoring;
        move->live(now);
        if (!restoring) continue;
        ++movesDone_;
        usual_.pauseMs = 0.7 * usual_.pauseMs + 0.3 * toMillis(move->pause(now));
        usual_.tookMs = 0.7 * usual_.tookMs + 0.3 * toMillis(move->took(now));
        noteMove(now, *move, effects);
        sayLive(now, *move, effects);
    }
}

void OwnershipCore::setBack(Instant now, ShardId id)
{
    Shard& shard = shards_[id];
    shard.cause = RestoreCause::kRestore;
    shard.detectMs = 0;
    shard.downSince = now;
}

std::uint64_t OwnershipCore::assignedRecords(ShardId shard) const
{
    const Shard* const known = shards_.find(shard);
    return known == nullptr ? 0 : known->assignedRecords;
}

}  // namespace foreshard
