#include "engine/query/state/spill_reshard.h"

#include "engine/query/state/key_changes.h"

#include <algorithm>

namespace foreshard {

SpillReshard::SpillReshard(KeyedState& state, const SlotShare& ofSlot, std::size_t parts)
    : state_(state), spill_(*state.spill_)
{
    while (state.packing_ && !state.packMore(spill_.store_->options().fileBytes / 4 + 1)) {
    }
    ColdTier& cold = spill_.cold_;
    cold.append(spill_.writeRun(spill_.takeTombstones()));
    const std::vector<SlotRanges> slots = groupSlots(parts + 2, [&](std::uint32_t slot) {
        const std::size_t part = ofSlot(slot);
        return part == kStays ? parts + 1 : std::min(part, parts);
    });
    const KeyTotals none{0, 0, std::vector<OperatorFigures>(state.open_.size())};
    for (std::size_t part = 0; part <= parts; ++part)
        leaving_.push_back({restrictRuns(cold.runs(), slots[part]), none});
    cold.replace(restrictRuns(cold.runs(), slots.back()));
}

void SpillReshard::take(KeyEntry& entry, std::size_t part)
{
    Leaving& to = leaving_[std::min(part, leaving_.size() - 1)];
    spill_.release(entry, to.dirty);
    if (to.dirty.size() >= spill_.store_->options().fileBytes)
        to.runs.push_back(spill_.writeRun(std::exchange(to.dirty, {})));
}

bool SpillReshard::finishSome(std::size_t entries, std::vector<KeyedState::Part>& parts)
{
    for (; counted_ < leaving_.size(); ++counted_, scan_.reset()) {
        Leaving& part = leaving_[counted_];
        if (!scan_) {
            part.runs.push_back(spill_.writeRun(std::exchange(part.dirty, {})));
            scan_.emplace(part.runs);
        }
        while (const StoredEntry* const entry = scan_->next()) {
            if (!entry->deleted)
                part.totals.count(state_.operator_, entry->key(), spill_.viewOf(*entry), true);
            if (--entries == 0) return false;
        }
        spill_.note(scan_->status());
        state_.evicted_.add(part.totals, false);
        if (counted_ == parts.size()) continue;
        parts[counted_].keys = part.totals.keys;
        parts[counted_].state.emplace_back(spill_.pinManifest(part.totals, std::move(part.runs)));
    }
    return true;
}

std::vector<SlotRanges> SpillReshard::freeAndUsedSlots(const KeyedState& state)
{
    std::vector<std::uint8_t> used(kSlotCount);
    for (const SortedRun& run : state.spill_->cold_.runs())
        for (const StateFileRef& ref : run)
            for (const SlotRange& range : ref.slots)
                std::fill(used.begin() + range.first, used.begin() + range.last, 1);
    const auto mark = [&](const KeyEntry& entry) { used[slotOfHash(keyHash(entry.key()))] = 1; };
    state.table_.forEach(mark);
    state.spill_->deleted_->forEach(mark);
    return groupSlots(2, [&](std::uint32_t slot) { return std::size_t{used[slot]}; });
}

void SpillReshard::adoptSlots(KeyedState& into, const KeyedState& other, const SlotRanges& slots)
{
    FS_CHECK(other.spill_ != nullptr && into.fixedBytes_ == other.fixedBytes_);
    StateSpill& spill = *into.spill_;
    SortedRuns adopted = restrictRuns(other.spill_->cold_.runs(), slots);
    Bytes dirty;
    const auto isAdopted = [&](const KeyEntry& entry) {
        return hasSlot(slots, slotOfHash(keyHash(entry.key())));
    };
    const auto write = [&](const KeyEntry& entry) {
        if (!isAdopted(entry)) return;
        appendPackedKey(dirty, entry.key(), {entry.fixed(), into.fixedBytes_}, entry.state().rest);
        if (dirty.size() >= spill.store_->options().fileBytes)
            adopted.push_back(spill.writeRun(std::exchange(dirty, {})));
    };
    if (other.spill_->flushing_) other.spill_->flushing_->forEach(write);
    other.spill_->deleted_->forEach(write);
    other.table_.forEach([&](const KeyEntry& entry) {
        // During a pack, an entry may be clean before it is in a file.
        if (other.packing_ || entry.changedIn == other.packNumber_) write(entry);
        if (isAdopted(entry) && !into.operator_.isSpent(entry.state()))
            into.evicted_.count(into.operator_, entry.key(), entry.state(), true);
    });
    adopted.push_back(spill.writeRun(dirty));
    spill.cold_.replace(joinRuns(spill.cold_.runs(), adopted));
}

void SpillReshard::unite(KeyedState& into, const KeyedState& other, const KeyFilter& merged)
{
    FS_CHECK(into.spill_ != nullptr && &into != &other);
    constexpr std::size_t kKeysBetweenEvictions = 256;
    StateSpill& spill = *into.spill_;
    spill.activate();
    std::size_t keys = 0;
    const auto uniteKey = [&](BytesView key, const KeyStateView& theirs) {
        KeyedState::Changes(into).unite(key, keyHash(key), theirs, merged);
        if (++keys % kKeysBetweenEvictions == 0) spill.relieve();
    };
    SlotRanges shared = {{0, kSlotCount}};
    if (other.spilled_) {
        StateSpill& source = *other.spill_;
        const std::vector<SlotRanges> slots = freeAndUsedSlots(into);
        adoptSlots(into, other, slots.front());
        into.evicted_.add(other.evicted_, true);
        shared = slots.back();
        MergedScan scan(restrictRuns(source.cold_.runs(), shared));
        while (const StoredEntry* const entry = scan.next()) {
            const auto isIn = [entry](const KeyTable* table) {
                return table != nullptr && table->find(entry->key(), entry->hash) != nullptr;
            };
            if (entry->deleted || isIn(&other.table_) || isIn(source.deleted_.get())
                || isIn(source.flushing_.get()))
                continue;
            const KeyStateView theirs = source.viewOf(*entry);
            into.evicted_.count(into.operator_, entry->key(), theirs, false);
            uniteKey(entry->key(), theirs);
        }
        spill.note(scan.status());
        spill.note(source.status_);
    }
    other.forEach([&](BytesView key, const KeyStateView& theirs) {
        if (hasSlot(shared, slotOfHash(keyHash(key))) && !into.operator_.isSpent(theirs))
            uniteKey(key, theirs);
    });
}

}  // namespace foreshard
