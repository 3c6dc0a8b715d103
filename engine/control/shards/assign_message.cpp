#include "engine/control/shards/assign_message.h"

#include "engine/common/model/slot_cover.h"

#include <algorithm>
#include <functional>
#include <map>

namespace foreshard {
namespace {

void forEachEver(const AssignmentState& assignment,
                 const std::function<void(const ShardAssignment&)>& visit)
{
    for (const auto* all : {&assignment.shards, &assignment.ended})
        for (const auto& [id, shard] : *all)
            visit(shard);
}

void mark(std::vector<bool>& slots, const std::vector<SlotRange>& ranges, bool has)
{
    for (const SlotRange& range : ranges)
        std::fill(slots.begin() + range.first, slots.begin() + range.last, has);
}

// Its last slots, with its splits and merges taken back from the newest on.
std::vector<SlotRange> firstSlots(const AssignmentState& assignment, const ShardAssignment& shard)
{
    std::multimap<Epoch, std::pair<std::vector<SlotRange>, bool>, std::greater<>> changes;
    forEachEver(assignment, [&](const ShardAssignment& other) {
        if (other.parent.shard == shard.shard)
            changes.insert({other.parent.since, {firstSlots(assignment, other), true}});
        if (other.into.shard == shard.shard)
            changes.insert({other.into.since, {other.shared, false}});
    });
    std::vector<bool> slots(kSlotCount);
    mark(slots, shard.into.there() ? shard.shared : shard.slots, true);
    for (const auto& [since, change] : changes)
        mark(slots, change.first, change.second);
    return rangesOf(slots);
}

// Damage can send a shard back in front of more than its newest seam; see ShardSeam::passEarlier().
void addEarlierBirths(const ControlView& view, const ShardAssignment& owner, Seam& seam)
{
    const CheckpointInfo* newest = view.checkpoints.newest(owner.shard);
    const Epoch restored = std::max(newest == nullptr ? Epoch{} : newest->slotsSince,
                                    ownHistorySince(view.assignment, owner.shard));
    // No epoch lies in between; a split raises the epoch, so none has epoch 1.
    if (seam.since.value <= std::max(restored, Epoch{1}).value + 1) return;
    forEachEver(view.assignment, [&](const ShardAssignment& other) {
        const Kin& parent = other.parent;
        if (parent.shard != owner.shard || parent.since <= restored || parent.since >= seam.since)
            return;
        seam.births.emplace_back(other).slots = firstSlots(view.assignment, other);
    });
}

Seam seamOf(const ControlView& view, const ShardAssignment& owner)
{
    // One that ends gets no records, but its state is of the slots that it had.
    const bool ends = owner.into.there();
    Seam seam{owner.slotsSince, ends ? owner.shared : owner.slots};
    // Without `takesFrom`, this tells the node that the shard itself gets no more records.
    if (ends) seam.takesSince = owner.slotsSince;
    if (isThroughSeam(view.state, owner)) return seam;
    if (!ends) seam.shared = owner.shared;
    for (const auto& [id, other] : view.assignment.shards) {
        if (other.parent.shard == owner.shard && !isBorn(view.state, other))
            seam.births.push_back(other);
        if (other.into.shard != owner.shard) continue;
        seam.takesFrom = id;
        seam.takesSince = other.slotsSince;
        // It gets no records any more: what it has saved behind its own seam is all of it.
        if (isThroughSeam(view.state, other)) seam.taken = view.checkpoints.chain(id);
    }
    addEarlierBirths(view, owner, seam);
    return seam;
}

}  // namespace

Assign assignFor(const ControlView& view, const ShardAssignment& owner, std::uint32_t intervalMs)
{
    const ShardId id = owner.shard;
    Assign assign;
    assign.shard = id;
    assign.epoch = owner.epoch;
    assign.intervalMs = intervalMs;
    assign.replaysAncestors = hasLostState(view.state, owner);
    if (!assign.replaysAncestors) assign.chain = view.checkpoints.chain(id);
    const FrameNo restored = assign.chain.empty() ? 0 : assign.chain.back().n;
    assign.dead = view.letters.deadBehind(id, restored);
    assign.suspects = view.suspects.behind(id, restored);
    assign.fence = view.fence(id);
    assign.seam = seamOf(view, owner);
    assign.stage = owner.stage;
    return assign;
}

Assign followFor(const ControlView& view, const ShardAssignment& owner, std::uint32_t intervalMs)
{
    Assign assign = assignFor(view, owner, intervalMs);
    assign.cause = RestoreCause::kMove;
    assign.follows = true;
    return assign;
}

bool awaitsState(const ControlView& view, const ShardAssignment& owner)
{
    if (isThroughSeam(view.state, owner)) return false;
    const auto& all = view.assignment.shards;
    return std::any_of(all.begin(), all.end(), [&](const auto& one) {
        return one.second.into.shard == owner.shard && isThroughSeam(view.state, one.second);
    });
}

void noteRestoreFromNothing(const ControlView& view, ShardId shard, Effects& effects)
{
    const ManifestCore& manifest = view.checkpoints;
    if (hasLostState(view.state, *view.owner(shard))) {
        return effects.say(EventSeverity::kError, EventCode::kNoValidCheckpoint,
                           nameOf(shard)
                               + " has no valid checkpoint since its split or merge: it replays "
                                 "the frames of the shards whose state it took over");
    }
    if (manifest.newest(shard) != nullptr || manifest.of(shard).empty()) return;
    effects.say(EventSeverity::kError, EventCode::kNoValidCheckpoint,
                nameOf(shard)
                    + " has no valid checkpoint left: it restarts from empty state and needs "
                      "every frame from 1 on");
}

}  // namespace foreshard
