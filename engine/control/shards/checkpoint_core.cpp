#include "engine/control/shards/checkpoint_core.h"

#include "engine/common/base/mutant.h"
#include "engine/common/base/slow_pace.h"
#include "engine/storage/control_log/savepoints.h"
#include "engine/control/shards/restore_points.h"
#include "engine/common/model/addresses.h"

#include <algorithm>
#include <limits>
#include <tuple>
#include <utility>

namespace foreshard {
namespace {

// Of an answer: so long, and what the disk takes to read so many bytes a second.
constexpr Nanos kScrubPatience = 5s;
constexpr std::uint64_t kScrubBytesPerSecond = 10U << 20U;
constexpr Nanos kFullAgain = 500ms;
// What is new is read back together, and noted together: this long after the last reading, and at
// most so much of it.
constexpr Nanos kScrubGather = 20ms;
constexpr std::size_t kScrubAtOnce = 256;
constexpr std::uint64_t kScrubBytesAtOnce = 4U << 20U;
// Of what is verified already, one checkpoint at a time is read again: at most two a second and
// this many bytes a second.
constexpr Nanos kRoundStep = 500ms;
constexpr std::uint64_t kRoundBytesPerSecond = 4U << 20U;
// A checkpoint is fetched and loaded whole, which competes with the job. The bytes above this size
// therefore count several times.
constexpr std::uint64_t kRoundLargeBytes = 16U << 20U;
constexpr std::uint64_t kRoundLargeFactor = 8;

Nanos roundPause(std::uint64_t bytes)
{
    if (bytes > kRoundLargeBytes) bytes += (bytes - kRoundLargeBytes) * (kRoundLargeFactor - 1);
    const std::uint64_t millis = bytes * 1000 / kRoundBytesPerSecond;
    return std::max<Nanos>(kRoundStep, std::chrono::milliseconds(millis));
}

std::uint64_t bytesToRead(const std::vector<CheckpointInfo>& checkpoints)
{
    std::uint64_t bytes = 0;
    for (const CheckpointInfo& info : checkpoints)
        bytes += info.bytes;
    return bytes;
}

bool isDamage(Errc code)
{
    return code == Errc::kCorrupt || code == Errc::kNotFound || code == Errc::kGap
           || code == Errc::kUnsupported;
}

// A restarted node may have continued its chain from its cache, although the repository has lost
// it. That part is therefore read again with the first delta.
std::vector<CheckpointInfo> toVerify(const ManifestCore& listed, ShardId shard)
{
    std::vector<CheckpointInfo> chain = listed.chain(shard);
    const CheckpointInfo newest = chain.back();
    const bool isFirst = std::ranges::none_of(listed.of(shard), [&](const CheckpointInfo& info) {
        return info.epoch == newest.epoch && info.state == CheckpointState::kVerified;
    });
    std::erase_if(chain, [&](const CheckpointInfo& info) {
        return info.state != CheckpointState::kListed && !(isFirst && info.node == newest.node);
    });
    return chain;
}

}  // namespace

std::string nameOf(const CheckpointInfo& info)
{
    return "checkpoint " + std::to_string(info.id.value) + " of " + nameOf(info.shard);
}

CheckpointCore::CheckpointCore(const ControlView& view, std::string dataDirectory,
                               std::uint64_t firstRead)
    : view_(view), dataDirectory_(std::move(dataDirectory))
{
    scrub_.id = firstRead;
}

void CheckpointCore::announced(const CheckpointDone& done, Effects& effects)
{
    // Only what a node can know of its own file is taken from it.
    CheckpointInfo info = done.info;
    info.id = {};
    info.node = done.node;
    info.setsBack = false;
    info.state = CheckpointState::kListed;
    if (view_.owner(info.shard) == nullptr) return;
    const std::string to = nodeAddress(done.node);
    const Tenure tenure{info.shard, info.epoch};
    for (const CheckpointInfo& known : view_.checkpoints.of(info.shard)) {
        // File and position come again when a node's number goes to an empty disk.
        const bool same =
            known.file == info.file && known.position == info.position && known.crc == info.crc;
        if (!same) continue;
        // The answer was lost, with the control that gave it or on its way, or the announcement
        // came twice.
        const auto outcome = known.state == CheckpointState::kInvalidated
                                 ? CheckpointOutcome::kInvalidated
                                 : CheckpointOutcome::kListed;
        if (outcome == CheckpointOutcome::kListed && !view_.settingBack.contains(info.shard))
            sendTruncate(info.shard, effects);
        return effects.send(to, CheckpointAnswer{tenure, outcome, known.id});
    }
    switch (mayList(info)) {
        case Verdict::kFenced:
            return effects.send(to, CheckpointAnswer{tenure, CheckpointOutcome::kFenced});
        case Verdict::kRebase:
            return effects.send(to, CheckpointAnswer{tenure, CheckpointOutcome::kFullWanted});
        case Verdict::kLater:
            return;
        case Verdict::kList:
            break;
    }
    // A shard has one at a time on its way, so it is its own ticket: thousands come together.
    const std::uint64_t number = info.shard.value;
    listing_[number] = done;
    effects.add(ListCheckpoint{std::move(info), {ControlPart::kListing, number}});
}

CheckpointCore::Verdict CheckpointCore::mayList(const CheckpointInfo& info) const
{
    const bool owns = view_.isOwner(info.shard, info.node, info.epoch) || isFirstState(info);
    if (!owns && !mutant(Mutant::kIgnoreEpoch)) return Verdict::kFenced;
    if (isOvertaken(info)) return Verdict::kLater;
    if (info.kind == CheckpointKind::kDelta) {
        const CheckpointInfo* base = view_.checkpoints.find(info.shard, info.base);
        if (base == nullptr || base->state == CheckpointState::kInvalidated)
            return Verdict::kRebase;
    }
    // Said twice, or it would push the one that the shard goes back to off the list.
    const bool later = isListing(info.shard) || view_.settingBack.contains(info.shard);
    return later ? Verdict::kLater : Verdict::kList;
}

bool CheckpointCore::isFirstState(const CheckpointInfo& info) const
{
    const ShardAssignment& owner = *view_.owner(info.shard);
    const ShardAssignment* parent = view_.owner(owner.parent.shard);
    return !isBorn(view_.state, owner) && info.n == 0 && parent != nullptr
           && parent->node == info.node;
}

bool CheckpointCore::isListing(ShardId shard) const { return listing_.contains(shard.value); }

bool CheckpointCore::isOvertaken(const CheckpointInfo& info) const
{
    // By frames it cannot be told: one asked for because of damage may be of the same frame. But an
    // owner writes its checkpoints one behind the other.
    // Not so first states, which have no epoch: between two of them the node may have begun anew on
    // an empty disk.
    if (info.epoch == Epoch{}) return false;
    const std::vector<CheckpointInfo>& list = view_.checkpoints.of(info.shard);
    return std::any_of(list.begin(), list.end(), [&info](const CheckpointInfo& listed) {
        // A first state was stored by another node.
        return listed.epoch == info.epoch && listed.node == info.node && !listed.setsBack
               && std::tie(listed.file, listed.position) > std::tie(info.file, info.position);
    });
}

void CheckpointCore::listed(Instant now, std::uint64_t number, const Result<CheckpointInfo>& info,
                            Effects& effects)
{
    const CheckpointDone done = std::move(listing_.extract(number).mapped());
    // Of an owner that is over, or an earlier one of this owner that came twice: the announcement
    // that counts is answered, and a fenced node has its epoch taken away. Or a merge has ended the
    // shard meanwhile.
    const bool ended = view_.owner(done.info.shard) == nullptr;
    if (!info.ok() && (info.error().code == Errc::kStale || ended)) return;
    if (!info.ok())
        return effects.fail(info.error().during("commit a checkpoint to the control log"));
    ++count_;
    bytes_ += info->bytes;
    effects.add(NoteCheckpoint{*info});
    effects.send(
        nodeAddress(done.node),
        CheckpointAnswer{{info->shard, done.info.epoch}, CheckpointOutcome::kListed, info->id},
        "committed.sent");
    sendTruncate(info->shard, effects);
    scrub(now, effects);
    effects.add(ClearSuspects{info->shard, info->n});
}

FrameNo CheckpointCore::neededFrom(ShardId shard) const
{
    FrameNo needed = std::numeric_limits<FrameNo>::max();
    for (const auto& [id, node] : view_.nodes.all()) {
        if (node.state == NodeState::kDead) continue;
        for (const NodeShardReport& entry : node.report.followers) {
            if (entry.shard == shard && entry.state != ShardState::kLive)
                needed = std::min(needed, entry.applied);
        }
    }
    return needed;
}

void CheckpointCore::sendTruncate(ShardId shard, Effects& effects) const
{
    const CheckpointInfo* newest = view_.checkpoints.newest(shard);
    // A shard on its way back needs what is behind the older checkpoint.
    const FrameNo n = view_.settingBack.contains(shard)
                          ? 0
                          : std::min({view_.checkpoints.truncatable(shard), neededFrom(shard),
                                      truncationLimit(view_, shard)});
    const FrameNo saved = newest == nullptr ? 0 : newest->n;
    effects.send("edge", Truncate{shard, n, saved, view_.fence(shard)}, "truncate.sent");
}

void CheckpointCore::restoreFailed(const RestoreFailed& failed, Effects& effects)
{
    // A late Assign may name checkpoints that are forgotten by now; whoever heard it owns nothing.
    if (!view_.isOwner(failed.shard, failed.node, failed.epoch)) return;
    invalidate(failed.shard, failed.id, failed.text, effects);
    // Or it is the state of another shard, which this one takes over.
    for (const auto& [id, shard] : view_.assignment.shards) {
        if (shard.into.shard == failed.shard) invalidate(id, failed.id, failed.text, effects);
    }
}

void CheckpointCore::invalidate(ShardId shard, CheckpointId id, const std::string& text,
                                Effects& effects)
{
    const CheckpointInfo* info = view_.checkpoints.find(shard, id);
    if (info != nullptr && info->state != CheckpointState::kInvalidated) {
        effects.say(EventSeverity::kError, EventCode::kCheckpointInvalid,
                    nameOf(*info) + " is invalid, so the previous one is used: " + text);
        unsound_.insert(shard);
        problem_ = "checkpoints are failing verification and are retried with backoff: " + text;
    } else if (supportsSavepoint(view_.state, shard, id)) {
        effects.say(EventSeverity::kError, EventCode::kCheckpointInvalid,
                    "a savepoint of " + nameOf(shard) + " is damaged: " + text);
    } else {
        return;
    }
    effects.add(JudgeCheckpoints{
        shard, {id}, CheckpointState::kInvalidated, ticketFor({shard, Judgement::kInvalidated})});
}

std::vector<std::vector<CheckpointInfo>> CheckpointCore::repairable(ShardId shard) const
{
    std::vector<std::vector<CheckpointInfo>> chains;
    const std::vector<CheckpointInfo>& list = view_.checkpoints.of(shard);
    for (auto info = list.rbegin(); info != list.rend(); ++info) {
        // From here on the shard has gone on without what is invalidated.
        if (info->state != CheckpointState::kInvalidated) break;
        std::vector<CheckpointInfo> chain = view_.checkpoints.chain(shard, info->id);
        if (chain.front().kind == CheckpointKind::kFull) chains.push_back(std::move(chain));
    }
    return chains;
}

void CheckpointCore::reinstate(const std::vector<CheckpointInfo>& chain, Effects& effects)
{
    const ShardId shard = chain.back().shard;
    effects.say(EventSeverity::kWarning, EventCode::kCheckpointRepaired,
                nameOf(chain.back()) + " is valid again: it was repaired");
    std::vector<CheckpointId> ids;
    for (const CheckpointInfo& part : chain)
        ids.push_back(part.id);
    effects.add(
        ReinstateCheckpoints{shard, std::move(ids), ticketFor({shard, Judgement::kReinstated})});
}

Ticket CheckpointCore::ticketFor(Judging judging)
{
    const std::uint64_t number = nextTicket_++;
    judging_[number] = judging;
    return {ControlPart::kJudging, number};
}

void CheckpointCore::judged(Instant now, std::uint64_t number, const Status& status,
                            Effects& effects)
{
    const Judging judging = judging_.extract(number).mapped();
    const bool verified = judging.judgement == Judgement::kVerified;
    if (verified) --scrub_.noting;
    // A merge has ended the shard meanwhile.
    if (!status.ok() && view_.owner(judging.shard) == nullptr) return;
    if (!status.ok()) {
        const char* what = verified ? "mark a checkpoint as verified"
                           : judging.judgement == Judgement::kInvalidated
                               ? "invalidate a checkpoint"
                               : "reinstate a checkpoint";
        return effects.fail(status.error().during(what));
    }
    if (!verified) return;
    // The edge has noted that only the older checkpoint counts for a shard on its way back.
    if (!view_.settingBack.contains(judging.shard)) sendTruncate(judging.shard, effects);
    scrub(now, effects);
}

Error CheckpointCore::withInvalidated(Error error) const
{
    if (error.code != Errc::kGap) return error;
    std::string text;
    for (const CheckpointInfo& info : view_.checkpoints.all()) {
        if (info.state != CheckpointState::kInvalidated) continue;
        text += (text.empty() ? "; invalidated as damaged: " : ", ") + nameOf(info)
                + " up to frame " + std::to_string(info.n) + " in " + dataDirectory_ + "/"
                + info.file + " at offset " + std::to_string(info.position);
    }
    // Frames are missing because what contained them is damaged.
    return text.empty() ? error : error.withCode(Errc::kCorrupt).withSuffix(text);
}

void CheckpointCore::tick(Instant now, Effects& effects)
{
    askForFull(now, effects);
    scrub(now, effects);
}

void CheckpointCore::askForFull(Instant now, Effects& effects)
{
    // Without known damage, the search rarely finds anything.
    const std::uint32_t pace = unsound_.empty() ? slowPace(view_.assignment.shards.size()) : 1;
    if (now - lastAskedFull_ < kFullAgain * pace) return;
    lastAskedFull_ = now;
    for (const auto& [id, owner] : view_.assignment.shards) {
        if (hasLostState(view_.state, owner) && !view_.nodesReadBoxes && !view_.pending.any(id)) {
            return effects.fail(withInvalidated(
                {Errc::kGap, nameOf(id)
                                 + " has lost the state that it took over from another shard: "
                                   "restore the data directory from a backup"}));
        }
        if (view_.boxesAreLimited) repeatIfIdle(owner, effects);
        if (!view_.checkpoints.wantsFull(id) || view_.pending.any(id)) continue;
        // Only once the boxes have given the shard what it lacks. Before that it may never go on
        // from here, and a repaired newer checkpoint must still count; see reinstate().
        const NodeShardReport* entry = view_.reported(id);
        if (entry == nullptr || entry->state != ShardState::kLive) continue;
        // With an id, as it answers none: see ShardRunner::onAnswer().
        const CheckpointInfo* newest = view_.checkpoints.newest(id);
        effects.send(nodeAddress(owner.node),
                     CheckpointAnswer{{id, owner.epoch},
                                      CheckpointOutcome::kFullWanted,
                                      newest == nullptr ? CheckpointId{} : newest->id});
    }
}

void CheckpointCore::repeatIfIdle(const ShardAssignment& owner, Effects& effects)
{
    const CheckpointInfo* newest = view_.checkpoints.newest(owner.shard);
    if (newest == nullptr || newest->state != CheckpointState::kVerified
        || newest->n <= view_.checkpoints.truncatable(owner.shard)
        || newest->n < view_.edge.of(owner.shard).lastN) {
        idle_.erase(owner.shard);
    } else if (std::exchange(idle_[owner.shard], newest->id) == newest->id) {
        effects.send(nodeAddress(owner.node), CheckpointNow{{owner.shard, owner.epoch}});
    }
}

void CheckpointCore::scrub(Instant now, Effects& effects)
{
    // Many shards wait longer, to gather larger requests, unless the last request was full.
    const bool full =
        scrub_.chain.size() >= kScrubAtOnce || bytesToRead(scrub_.chain) >= kScrubBytesAtOnce;
    const std::uint32_t pace = full ? 1 : std::min(4U, slowPace(view_.assignment.shards.size()));
    if (scrub_.noting > 0 || now - scrub_.sent < kScrubGather * pace * pace) return;
    if (scrub_.waiting && now - scrub_.sent < scrub_.patience) return;
    scrub_.waiting = false;
    ScrubRequest request;
    if (now >= scrub_.nextPinned) request.chain = nextPinned(now);
    if (request.chain.empty()) request.chain = unverified();
    if (request.chain.empty() && now >= scrub_.nextRound) request.chain = nextOfRound(now);
    if (request.chain.empty()) return;
    request.id = ++scrub_.id;
    scrub_.chain = request.chain;
    scrub_.sent = now;
    scrub_.waiting = true;
    std::uint64_t bytes = bytesToRead(scrub_.chain);
    for (const CheckpointInfo& info : scrub_.chain)
        bytes += info.spilledBytes;
    scrub_.patience = kScrubPatience + std::chrono::seconds(bytes / kScrubBytesPerSecond);
    effects.send("query", std::move(request));
}

std::vector<CheckpointInfo> CheckpointCore::unverified()
{
    // What a verified one is built on is verified, too.
    const std::set<ShardId>& shards = view_.checkpoints.unverified();
    std::vector<CheckpointInfo> found;
    std::uint64_t bytes = 0;
    auto it = shards.upper_bound(scrub_.shard);
    for (std::size_t left = shards.size(); left > 0; --left, ++it) {
        if (it == shards.end()) it = shards.begin();
        if (found.size() >= kScrubAtOnce || bytes >= kScrubBytesAtOnce) break;
        if (view_.owner(*it) == nullptr) continue;
        for (CheckpointInfo& info : toVerify(view_.checkpoints, *it)) {
            bytes += info.bytes;
            scrub_.shard = *it;
            found.push_back(std::move(info));
        }
    }
    return found;
}

std::vector<CheckpointInfo> CheckpointCore::nextOfRound(Instant now)
{
    // The first one behind the last of the round; when there is none, the first of all.
    const auto turn = [this](const CheckpointInfo& info) {
        return std::pair{info.id <= scrub_.lastOfRound, info.id};
    };
    const CheckpointInfo* first = nullptr;
    for (const auto& [id, owner] : view_.assignment.shards) {
        for (const CheckpointInfo& info : view_.checkpoints.of(id)) {
            if (info.state == CheckpointState::kInvalidated) continue;
            if (first == nullptr || turn(info) < turn(*first)) first = &info;
        }
    }
    if (first == nullptr) return {};
    const CheckpointInfo& next = *first;
    scrub_.lastOfRound = next.id;
    // A round rereads one state file.
    scrub_.nextRound =
        now + roundPause(next.bytes + std::min(next.spilledBytes, kScrubBytesAtOnce));
    return {next};
}

std::vector<CheckpointInfo> CheckpointCore::nextPinned(Instant now)
{
    const std::vector<CheckpointInfo> pinned = pinnedCheckpoints(view_.state);
    if (pinned.empty()) return {};
    CheckpointInfo next = pinned[scrub_.pinnedRead++ % pinned.size()];
    scrub_.nextPinned = now + 4 * roundPause(next.bytes);
    if (!supportsSavepoint(view_.state, next.shard, next.id)) return {};
    next.state = CheckpointState::kVerified;  // only damage is written to the log
    return {next};
}

void CheckpointCore::read(const ScrubReply& reply, Effects& effects)
{
    if (!scrub_.waiting || reply.id != scrub_.id) return;
    scrub_.waiting = false;
    std::map<ShardId, std::vector<CheckpointId>> whole;  // those before the bad one
    for (const CheckpointInfo& info : scrub_.chain) {
        if (info.id == reply.bad) {
            // What the repository has lost may be on the disk of the node that is restoring from
            // it.
            const NodeShardReport* entry = view_.reported(info.shard);
            const ShardAssignment* owner = view_.owner(info.shard);
            const bool restores = reply.code == Errc::kNotFound && owner != nullptr
                                  && owner->node == info.node
                                  && (entry == nullptr || entry->state != ShardState::kLive);
            if (isDamage(reply.code) && !restores)
                invalidate(info.shard, reply.bad, reply.text, effects);
            // Time was up: the shards behind this one come first next time.
            if (reply.code == Errc::kUnavailable || restores) scrub_.shard = info.shard;
            break;
        }
        std::vector<CheckpointId>& ids = whole[info.shard];
        if (info.state == CheckpointState::kListed) ids.push_back(info.id);
    }
    for (auto& [shard, ids] : whole) {
        if (reply.bad.value == 0) noteSound(shard, effects);
        if (ids.empty()) continue;
        ++scrub_.noting;
        effects.add(JudgeCheckpoints{shard, std::move(ids), CheckpointState::kVerified,
                                     ticketFor({shard, Judgement::kVerified})});
    }
}

void CheckpointCore::noteSound(ShardId shard, Effects& effects)
{
    if (unsound_.erase(shard) == 0 || !unsound_.empty()) return;
    problem_.clear();
    effects.say(EventSeverity::kInfo, EventCode::kCheckpointsRecovered,
                "checkpoints are valid again");
}

}  // namespace foreshard
