// An open entry is marked `touched`, and its bytes are not counted in the state's size.
#include "engine/query/state/entry_store.h"

#include "engine/query/state/key_changes.h"
#include "engine/query/state/state_spill.h"

#include <algorithm>
#include <numeric>
#include <span>

namespace foreshard {

EntryStore::EntryStore(KeyedState& state)
    : state_(state), table_(state.table()), spilled_(state.spilled_)
{
    state.beginFrame();
}

EntryStore::~EntryStore()
{
    // An entry that was erased and reused is listed twice.
    for (std::span entries(opened_); !entries.empty(); entries = entries.subspan(1)) {
        constexpr std::size_t kAhead = 12;
        if (entries.size() > 2 * kAhead) {
            __builtin_prefetch(entries[2 * kAhead], 1);
            __builtin_prefetch(entries[kAhead]->rest.get());
        }
        if (entries.front()->touched) close(*entries.front());
    }
}

KeyEntry* EntryStore::findSpilled(BytesView key, std::uint64_t hash) const
{
    KeyEntry* const entry = KeyedState::Changes(state_).find(key, hash);
    // Operators rely on finding the entries that others refer to.
    if (!state_.spill_->status().ok()) throw StateUnreadable();
    return entry;
}

KeyEntry& EntryStore::open(BytesView key, std::uint64_t hash)
{
    KeyEntry* const found = find(key, hash);
    KeyEntry& entry = found != nullptr ? *found : state_.add(key, hash);
    open(entry);
    return entry;
}

KeyEntry& EntryStore::add(BytesView key, std::uint64_t hash, std::size_t size)
{
    KeyEntry& entry = state_.add(key, hash, size);
    beginChange(entry);
    entry.resetRest(size);
    return entry;
}

void EntryStore::beginChange(KeyEntry& entry)
{
    if (entry.changedIn != state_.packNumber_) KeyedState::Changes(state_).markChanged(entry);
    entry.touched = 1;
    state_.keyBytes_ -= bytes(entry).size();
    opened_.push_back(&entry);
}

void EntryStore::close(KeyEntry& entry)
{
    const std::size_t size = bytes(entry).size();
    entry.touched = 0;
    state_.keyBytes_ += size;
    if (size == 0 && word(entry) == 0) KeyedState::Changes(state_).forgetIfSpent(entry);
}

void EntryStore::erase(KeyEntry& entry)
{
    open(entry);
    storeNumber(entry.fixed(), kNeverMs);
    setWord(entry, 0);
    if (entry.rest)
        entry.rest->clear();
    else if (entry.inlineBytes > 0)
        entry.rest = std::make_unique<Bytes>();
    close(entry);
}

void EntryStore::changeTimer(KeyEntry& entry, std::int64_t ms)
{
    open(entry);
    storeNumber(entry.fixed(), ms);
    if (ms != kNeverMs) state_.timers().add(entry, ms, keyHash(entry.key()));
}

KeyEntry* EntryStore::nextDue(std::int64_t ms)
{
    const TimerQueue::Timer* const next = state_.timers().next();
    return next != nullptr && next->ms <= ms ? next->entry : nullptr;
}

std::vector<std::uint32_t>& EntryStore::slotsWithTag(std::uint8_t tag)
{
    if (const auto known = state_.taggedSlots_.find(tag); known != state_.taggedSlots_.end())
        return known->second;
    Bytes key(kSlotPrefixBytes + 1, static_cast<char>(tag));
    std::vector<std::uint32_t> slots;
    const auto consider = [&](BytesView other) {
        if (other.size() == key.size() && other.back() == key.back())
            slots.push_back(slotOfPrefix(other));
    };
    if (state_.keys() > kSlotCount) {
        slots.resize(kSlotCount);
        std::iota(slots.begin(), slots.end(), 0U);
    } else {
        table_.forEach([&](const KeyEntry& entry) { consider(entry.key()); });
        if (spilled_ && !state_.spill_->forEachStoredKey(consider)) throw StateUnreadable();
        std::ranges::sort(slots);
        slots.erase(std::unique(slots.begin(), slots.end()), slots.end());
    }
    std::erase_if(slots, [&](std::uint32_t slot) {
        writeSlotPrefix(key.data(), slot);
        if (state_.cutting_ && state_.cutting_->share(key) != kStays) return true;
        const KeyEntry* const entry = find(key, keyHash(key));
        return entry == nullptr || state_.keyed().isSpent(entry->state());
    });
    slots.shrink_to_fit();
    return state_.taggedSlots_[tag] = std::move(slots);
}

}  // namespace foreshard
