#include "engine/control/shards/reshard_core.h"

#include "engine/common/base/error_catalog.h"
#include "engine/storage/control_log/assignment_core.h"
#include "engine/storage/control_log/slot_ranges.h"
#include "engine/common/model/addresses.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kAskAgain = 500ms;

// Of the slots, those in front of `middle`.
std::uint32_t countBefore(const std::vector<SlotRange>& slots, std::uint32_t middle)
{
    std::uint32_t count = 0;
    for (const SlotRange& range : slots)
        count += std::clamp(middle, range.first, range.last) - range.first;
    return count;
}

// Takes the slots from `middle` on away: half of the load, or, where nobody knows, of the slots.
std::vector<SlotRange> takeHalf(std::vector<SlotRange>& slots, std::uint32_t middle)
{
    std::uint32_t keep = countBefore(slots, middle);
    if (keep == 0 || keep == countOf(slots)) keep = countOf(slots) - countOf(slots) / 2;
    std::vector<SlotRange> kept;
    std::vector<SlotRange> taken;
    for (const SlotRange& range : slots) {
        const std::uint32_t here = std::min(keep, range.last - range.first);
        keep -= here;
        if (here > 0) kept.push_back({range.first, range.first + here});
        if (range.first + here < range.last) taken.push_back({range.first + here, range.last});
    }
    slots = std::move(kept);
    return taken;
}

// `slots` without `taken`; nothing when they do not lie in it.
std::optional<std::vector<SlotRange>> without(const std::vector<SlotRange>& slots,
                                              const std::vector<SlotRange>& taken)
{
    std::uint64_t count = 0;
    for (const SlotRange& range : taken) {
        if (range.first >= range.last) return std::nullopt;
        count += range.last - range.first;
    }
    std::vector<SlotRange> left = slotDifference(slots, taken);
    if (countOf(left) + count != countOf(slots)) return std::nullopt;
    return left;
}

void beginEpoch(ShardAssignment& shard)
{
    shard.epoch = Epoch{shard.epoch.value + 1};
    shard.slotsSince = shard.epoch;
    shard.shared.clear();
}

}  // namespace

Status ReshardCore::mayChange(ShardId shard) const
{
    const ShardAssignment* owner = view_.owner(shard);
    if (owner == nullptr)
        return errorOf(ErrorReason::kNoSuchShard, {shard.value});
    const bool busy = !isSettled(view_.state, *owner) || ownership_.activeMove(shard) != nullptr
                      || view_.settingBack.contains(shard) || mayReturn(*owner);
    if (!busy) return {};
    return errorOf(ErrorReason::kShardBusy, {shard.value});
}

// What a new shard has got of a slot that both have now is told from the rest at that seam alone:
// nobody may be sent back in front of it any more when the next one comes.
bool ReshardCore::mayReturn(const ShardAssignment& shard) const
{
    return !shard.into.there() && !shard.shared.empty() && !isSavedTwice(view_.state, shard);
}

void ReshardCore::askForSecond(const ShardAssignment& shard, Effects& effects) const
{
    // A shard without records would never take it.
    const CheckpointInfo* newest = view_.checkpoints.newest(shard.shard);
    const bool one = newest != nullptr && newest->slotsSince >= shard.slotsSince
                     && newest->state == CheckpointState::kVerified;
    if (!one) return;
    // It names a checkpoint, as it answers none: what the node has announced meanwhile still
    // counts.
    effects.send(
        nodeAddress(shard.node),
        CheckpointAnswer{{shard.shard, shard.epoch}, CheckpointOutcome::kFullWanted, newest->id});
}

Result<AssignmentEntry> ReshardCore::checked(AssignmentEntry entry) const
{
    entry.index = view_.assignment.version + 1;
    FS_TRY_STATUS(checkEntry(view_.assignment, entry));
    return entry;
}

Result<AssignmentEntry> ReshardCore::split(const SplitCommand& split) const
{
    FS_TRY_STATUS(mayChange(split.shard));
    if (split.to.value >= view_.assignment.nodes)
        return Error{Errc::kNotFound, "split " + nameOf(split.shard) + ": there is no "
                                          + nameOf(split.to) + ": use 0 to "
                                          + std::to_string(view_.assignment.nodes - 1)};
    ShardAssignment stays = *view_.owner(split.shard);
    const std::optional<std::vector<SlotRange>> left = without(stays.slots, split.slots);
    if (!left) {
        return Error{Errc::kInvalid, "split " + nameOf(split.shard)
                                         + ": some of these slots belong to other shards"};
    }
    // Of a slot that is all it has, the new shard gets every second record.
    const bool shares = countOf(stays.slots) == 1 && left->empty();
    if (!shares && (countOf(stays.slots) < 2 || left->empty())) {
        return errorOf(ErrorReason::kSingleSlot, {split.shard.value});
    }
    ShardAssignment begins;
    begins.shard = nextShard(view_.assignment);
    const std::uint32_t middle = view_.edge.of(split.shard).middleSlot;
    begins.slots = split.slots.empty() ? takeHalf(stays.slots, middle) : split.slots;
    if (!split.slots.empty() && !shares) stays.slots = *left;
    // It begins beside its parent, whose node has its state, and moves as soon as it can: so its
    // records never wait for a disk.
    begins.node = ownership_.standbys().movesFollow() ? stays.node : split.to;
    begins.box = BoxId{begins.node.value};
    begins.epoch = Epoch{1};
    begins.stage = stays.stage;
    beginEpoch(stays);
    if (shares) stays.shared = stays.slots;
    begins.parent = {split.shard, stays.epoch};
    AssignmentEntry entry;
    entry.kind = AssignmentEntryKind::kReslot;
    const std::string given =
        shares ? " shares its only slot round-robin with "
               : " gives " + std::to_string(countOf(begins.slots)) + " of its slots to ";
    entry.reason = nameOf(split.shard) + given + nameOf(begins.shard) + " on " + nameOf(split.to);
    if (begins.node != split.to) entry.steps = {{PlanStepKind::kMove, begins.shard, split.to}};
    entry.shards = {stays, begins};
    return checked(std::move(entry));
}

Result<AssignmentEntry> ReshardCore::merge(const MergeCommand& merge) const
{
    if (merge.shard == merge.ends)
        return Error{Errc::kInvalid,
                     "merge " + nameOf(merge.shard)
                         + ": a shard cannot be merged with itself: specify two different shards"};
    FS_TRY_STATUS(mayChange(merge.shard));
    FS_TRY_STATUS(mayChange(merge.ends));
    ShardAssignment stays = *view_.owner(merge.shard);
    ShardAssignment ends = *view_.owner(merge.ends);
    beginEpoch(stays);
    stays.shared = slotDifference(stays.slots, slotDifference(stays.slots, ends.slots));
    stays.slots = slotUnion(stays.slots, ends.slots);
    ends.into = {merge.shard, stays.epoch};
    beginEpoch(ends);
    ends.shared = std::exchange(ends.slots, {});
    AssignmentEntry entry;
    entry.kind = AssignmentEntryKind::kReslot;
    entry.reason =
        nameOf(merge.shard) + " takes over the slots and the state of " + nameOf(merge.ends);
    entry.shards = {stays, ends};
    return checked(std::move(entry));
}

bool ReshardCore::areApart(const MergeCommand& merge) const
{
    const ShardAssignment* const stays = view_.owner(merge.shard);
    const ShardAssignment* const ends = view_.owner(merge.ends);
    if (stays == nullptr || ends == nullptr || stays->node == ends->node) return false;
    const bool up =
        view_.nodes.has(stays->node) && view_.nodes.of(stays->node).state == NodeState::kUp;
    return up && ownership_.standbys().movesFollow();
}

void ReshardCore::listed(Instant now, ShardId shard, Effects& effects)
{
    const ShardAssignment* owner = view_.owner(shard);
    if (owner == nullptr) return;
    const NodeShardReport* const has = view_.reported(shard);
    const bool first = owner->parent.there() && (has == nullptr || has->unborn);
    if (first && isBorn(view_.state, *owner)) ownership_.assignNow(now, shard, effects);
    if (owner->into.there() && isThroughSeam(view_.state, *owner))
        ownership_.assignNow(now, owner->into.shard, effects);
}

void ReshardCore::step(Instant now, Effects& effects)
{
    const bool ask = now - lastAsked_ >= kAskAgain;
    if (ask) lastAsked_ = now;
    for (const auto& [id, shard] : view_.assignment.shards) {
        if (ask && mayReturn(shard)) askForSecond(shard, effects);
        if (!shard.into.there()) continue;
        const ShardAssignment& by = view_.assignment.shards.at(shard.into.shard);
        if (isTakenOver(view_.state, shard)) {
            if (hasPutOut(id) && !view_.pending.any(id)) end(shard, effects);
            continue;
        }
        if (ask) askForSecond(by, effects);
    }
}

// An owner that has lost its checkpoints applies everything again, with what the sink still lacks.
bool ReshardCore::hasPutOut(ShardId shard) const
{
    const NodeShardReport* report = view_.reported(shard);
    return report != nullptr && report->outputsPending == 0 && view_.edge.report().tick > 0
           && report->applied >= view_.edge.of(shard).lastN;
}

void ReshardCore::end(const ShardAssignment& shard, Effects& effects)
{
    const bool proposed = std::any_of(ending_.begin(), ending_.end(), [&shard](const auto& one) {
        return one.second == shard.shard;
    });
    if (proposed) return;
    const std::uint64_t number = nextTicket_++;
    ending_[number] = shard.shard;
    AssignmentEntry entry;
    entry.kind = AssignmentEntryKind::kEnded;
    entry.actor = "control";
    entry.reason = nameOf(shard.into.shard) + " has taken over the state of " + nameOf(shard.shard);
    entry.shards = {shard};
    effects.add(ProposeAssignment{std::move(entry), 0, {ControlPart::kReshard, number}});
}

void ReshardCore::committed(Instant now, std::uint64_t number, const Status& status,
                            Effects& effects)
{
    const ShardId shard = ending_.extract(number).mapped();
    // Something else came first: the next step looks again.
    const bool overtaken =
        !status.ok() && (status.error().code == Errc::kStale || status.error().code == Errc::kBusy);
    if (overtaken) return;
    if (!status.ok()) return effects.fail(status.error().during("end a shard"));
    effects.say(EventSeverity::kInfo, EventCode::kShardMerged,
                nameOf(shard) + " is merged and removed");
    ownership_.routes().send(now, effects);
    const FrameNo last = view_.edge.of(shard).lastN;
    effects.send("edge", Truncate{shard, last, last, view_.fence(shard)});
}

}  // namespace foreshard
