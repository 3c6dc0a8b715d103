#pragma once
// EntryStore is a shard's state as a map, for the operators of a pipeline. An entry has a timer, a
// 64-bit word and bytes of any length, and never moves while the store exists. A checkpoint copies
// each changed entry whole, so operators divide large state into many entries.
#include "engine/query/state/key_table.h"

namespace foreshard {

class KeyedState;

class EntryStore {
public:
    explicit EntryStore(KeyedState& state);
    // Completes the bookkeeping of the changes.
    ~EntryStore();
    EntryStore(const EntryStore&) = delete;
    EntryStore& operator=(const EntryStore&) = delete;

    // For prefetching.
    const KeyTable& table() const { return table_; }
    // `hash` is keyHash(key). Null: there is no such entry. May throw StateUnreadable.
    KeyEntry* find(BytesView key, std::uint64_t hash) const
    {
        return spilled_ ? findSpilled(key, hash) : table_.find(key, hash);
    }
    // Finds or adds the entry, ready to be changed. A new one has the word 0 and no bytes or timer;
    // an entry that is left like that may be forgotten.
    KeyEntry& open(BytesView key, std::uint64_t hash);
    // Adds an opened entry with `size` undefined bytes. While few bytes keep their size, they need
    // no memory of their own. REQUIRES: find() has not found the key.
    KeyEntry& add(BytesView key, std::uint64_t hash, std::size_t size);
    // Must precede the first change of an entry from find().
    void open(KeyEntry& entry)
    {
        if (!entry.touched) beginChange(entry);
    }
    // The entry and its key become invalid at once.
    void erase(KeyEntry& entry);
    // kNeverMs: no timer. Opens the entry if the time changes.
    void setTimer(KeyEntry& entry, std::int64_t ms)
    {
        if (ms != timer(entry)) changeTimer(entry, std::max(ms, kNoTime + 1));
    }
    // For the stage itself: sets the timer kNoTime, which precedes those of setTimer().
    void setAlwaysDue(KeyEntry& entry) { changeTimer(entry, kNoTime); }
    // The entry with the earliest timer, if that is at most `ms`. Ties are ordered by hash.
    KeyEntry* nextDue(std::int64_t ms);
    // The slots that have an entry whose key is only the slot and `tag`. The list is cached, so the
    // caller updates it when it adds or erases such an entry.
    std::vector<std::uint32_t>& slotsWithTag(std::uint8_t tag);

    static std::int64_t timer(const KeyEntry& entry)
    {
        return loadNumber<std::int64_t>(entry.fixed());
    }
    static std::int64_t word(const KeyEntry& entry)
    {
        return loadNumber<std::int64_t>(entry.fixed() + 8);
    }
    static BytesView bytes(const KeyEntry& entry) { return entry.state().rest; }
    // REQUIRES, of both: this store has opened the entry.
    static void setWord(KeyEntry& entry, std::int64_t value)
    {
        storeNumber(entry.fixed() + 8, value);
    }
    static Bytes& bytesToWrite(KeyEntry& entry)
    {
        if (!entry.rest) entry.rest = std::make_unique<Bytes>(bytes(entry));
        return *entry.rest;
    }

private:
    KeyEntry* findSpilled(BytesView key, std::uint64_t hash) const;
    void beginChange(KeyEntry& entry);
    void close(KeyEntry& entry);
    void changeTimer(KeyEntry& entry, std::int64_t ms);

    KeyedState& state_;
    const KeyTable& table_;
    const bool spilled_;
    std::vector<KeyEntry*> opened_;
};

}  // namespace foreshard
