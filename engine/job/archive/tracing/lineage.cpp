#include "engine/job/archive/tracing/lineage.h"

#include "engine/common/wire/stage_mark.h"
#include "engine/query/state/state_spill.h"
#include "engine/storage/control_log/single_control_log.h"

#include <algorithm>

namespace foreshard {
namespace {

Error lostInheritance(ShardId shard, const std::string& why)
{
    return {Errc::kGap,
            nameOf(shard) + " has lost the state that it took over from another shard, and " + why
                + ": restore the data directory from a backup, or run with --reprocess"};
}

}  // namespace

Lineage::Lineage(const AssignmentState& assignment, MakeState makeState)
    : makeState_(std::move(makeState))
{
    for (const auto* all : {&assignment.shards, &assignment.ended}) {
        for (const auto& [id, shard] : *all) {
            shards_[id].now = shard;
            if (shard.parent.there())
                shards_[shard.parent.shard].seams.emplace(shard.parent.since, Change{id, true});
            if (shard.into.there())
                shards_[shard.into.shard].seams.emplace(shard.into.since, Change{id, false});
        }
    }
    // A shard has a higher number than its parent.
    for (auto one = shards_.rbegin(); one != shards_.rend(); ++one) {
        Shard& shard = one->second;
        shard.first = lastSlotsOf(shard.now);
        for (auto seam = shard.seams.rbegin(); seam != shard.seams.rend(); ++seam) {
            const Shard& other = shards_.at(seam->second.other);
            if (seam->second.splits)
                shard.first |= other.first;
            else
                shard.first &= ~lastSlotsOf(other.now);
        }
    }
}

KeyedState& Lineage::stateAt(ShardId id, Epoch epoch)
{
    Shard& shard = shards_[id];
    if (!shard.state && shard.now.parent.there())
        stateAt(shard.now.parent.shard, shard.now.parent.since);
    if (!shard.state) shard.state = makeState_();
    while (!shard.seams.empty() && shard.seams.begin()->first <= epoch)
        pass(*shard.state, shard.seams.extract(shard.seams.begin()).mapped());
    return *shard.state;
}

std::unique_ptr<KeyedState> Lineage::take(ShardId id, Epoch epoch)
{
    stateAt(id, epoch);
    return std::move(shards_.at(id).state);
}

std::map<ShardId, Epoch> Lineage::ancestorsOf(ShardId id, Epoch epoch) const
{
    std::map<ShardId, Epoch> ends;
    for (std::vector<std::pair<ShardId, Epoch>> open{{id, epoch}}; !open.empty();) {
        const auto [next, end] = open.back();
        open.pop_back();
        if (const auto known = ends.find(next); known != ends.end() && known->second >= end)
            continue;
        ends[next] = end;
        const Shard& shard = shards_.at(next);
        if (shard.now.parent.there())
            open.emplace_back(shard.now.parent.shard, shard.now.parent.since);
        for (const auto& [since, change] : shard.seams)
            if (!change.splits && since <= end) open.emplace_back(change.other, Epoch{UINT64_MAX});
    }
    return ends;
}

bool Lineage::mayShareSlots() const
{
    return std::ranges::any_of(shards_, [](const auto& one) {
        return one.second.now.parent.there() && one.second.first.count() <= 1;
    });
}

Lineage::Slots Lineage::lastSlotsOf(const ShardAssignment& shard)
{
    Slots slots;
    for (const SlotRange& range : shard.into.there() ? shard.shared : shard.slots)
        for (std::uint32_t slot = range.first; slot < range.last; ++slot)
            slots.set(slot);
    return slots;
}

void Lineage::pass(KeyedState& state, Change change)
{
    Shard& other = shards_.at(change.other);
    if (!change.splits) state.unite(stateAt(change.other, other.now.epoch));
    other.state = makeState_();
    if (!change.splits) return;
    const SlotFilter leaves{[&other](std::uint32_t slot) { return other.first.test(slot); }};
    for (const Bytes& piece : cutOut(state, leaves)) {
        const Status loaded = other.state->load(piece);
        // A spilled state keeps its error.
        FS_CHECK(loaded.ok() || other.state->spill() != nullptr);
    }
}

Result<InheritedState> replayAncestors(Disk& disk, const DataDirectory& data,
                                       const CompiledJob& job, ShardId shard,
                                       const std::shared_ptr<SpillStore>& spill)
{
    FS_TRY(const ControlState known, SingleControlLog::read(disk, data));
    FS_TRY(const Archive archive, Archive::open(disk, data));
    if (!archive.replaysFromStart())
        return lostInheritance(shard, "retention has deleted their frames");
    if (spill) spill->setEnabled(true);
    Lineage lineage(known.assignment, [&] {
        auto state = std::make_unique<KeyedState>(job.keyed());
        StateSpill::attach(*state, spill, disk);
        return state;
    });
    if (job.description().mergesKeys && lineage.mayShareSlots())
        return lostInheritance(shard, "the parts of a hot key cannot be replayed");
    InheritedState result;
    CheckpointInfo& place = result.place;
    place.shard = shard;
    place.slotsSince = ownHistorySince(known.assignment, shard);
    const std::map<ShardId, Epoch> ends = lineage.ancestorsOf(shard, place.slotsSince);
    const std::uint32_t stage = known.assignment.shards.at(shard).stage;
    std::map<ShardId, FrameNo> last;
    const auto replay = [&](const FrameEntry& entry) -> Status {
        const auto end = ends.find(entry.shard);
        if (end == ends.end() || entry.epoch >= end->second) return {};
        if (entry.n != ++last[entry.shard]) return lostInheritance(shard, "frames are missing");
        FS_TRY(const Frame frame, archive.read(entry));
        KeyedState& state = lineage.stateAt(entry.shard, entry.epoch);
        FS_TRY(const PackedOutput output,
               job.replayFrame(state, stage, frame, archive.deadOffsets()));
        place.offset = std::max(place.offset, entry.lastOffset + 1);
        if (entry.shard == shard) {
            place.n = entry.n;
            place.recordsApplied += stage > 0 ? stageRowsOf(frame.records) : entry.records;
            if (output.rows > 0) result.lastOutputN = entry.n;
        }
        if (state.spill() == nullptr) return {};
        state.spill()->relieveAndCompact();
        FS_TRY_STATUS(spill->persist(disk));
        return state.spill()->status();
    };
    try {
        FS_TRY_STATUS(archive.catalog().forEachInOrder({}, replay));
        result.state = lineage.take(shard, place.slotsSince);
    } catch (const StateUnreadable&) {
        return lostInheritance(shard, "the state files of the replay are unreadable");
    }
    if (result.state->spill() != nullptr) FS_TRY_STATUS(result.state->spill()->status());
    return result;
}

}  // namespace foreshard
