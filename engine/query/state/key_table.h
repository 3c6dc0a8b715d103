#pragma once
// KeyTable holds the keys of a shard, each with the fixed part of its state: in blocks,
// so that no entry ever moves, and found through an index of open addressing
// with linear probing. A place of that index has 8 bytes and tells most strangers apart without a
// look at their entries: a key is found with two waits for memory, and both can begin ahead of
// need. Used on one thread.
#include "engine/common/base/bytes.h"
#include "engine/query/state/keyed_operator.h"

#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

namespace foreshard {

// Behind it in memory there follow the key, and on the next multiple of 8 the fixed part.
struct KeyEntry {
    std::unique_ptr<Bytes> rest;
    std::uint32_t keyLength = 0;
    // KeyedState's notes.
    std::uint32_t touched : 1 = 0;  // by this frame
    std::uint32_t gone : 1 = 0;     // erased: only its memory is left
    std::uint32_t side : 1 = 0;     // another than KeyedState's: the full pack under way lacks it
    std::uint32_t inPack : 1 = 0;   // some pack holds it, so a delta must say when it is forgotten
    std::uint32_t reused : 1 = 0;   // since it was loaded, or since eviction last passed it
    std::uint32_t changedIn : 27 = 0;  // number of the pack that is to hold its newest change

    BytesView key() const { return {reinterpret_cast<const char*>(this + 1), keyLength}; }
    // As key() == other, without a call for short keys.
    [[gnu::always_inline]] bool hasKey(BytesView other) const
    {
        const std::size_t length = other.size();
        if (length != keyLength) return false;
        const auto differ = [this, other]<class Word>(Word, std::size_t at) {
            return loadNumber<Word>(key().data() + at) ^ loadNumber<Word>(other.data() + at);
        };
        if (length > 16 || length == 0) return key() == other;
        if (length >= 8)
            return (differ(std::uint64_t{}, 0) | differ(std::uint64_t{}, length - 8)) == 0;
        if (length >= 4)
            return (differ(std::uint32_t{}, 0) | differ(std::uint32_t{}, length - 4)) == 0;
        return (differ(char{}, 0) | differ(char{}, length / 2) | differ(char{}, length - 1)) == 0;
    }
    const char* fixed() const { return key().data() + (keyLength + 7U) / 8 * 8; }
    char* fixed() { return const_cast<char*>(std::as_const(*this).fixed()); }
    // Begins to fetch the first bytes of the rest; best when `rest` itself has arrived.
    // Always inlined: GCC drops calls to a function that only prefetches.
    [[gnu::always_inline]] void prefetchRest() const
    {
        constexpr std::size_t kCacheLine = 64;
        const std::size_t bytes = rest ? std::min(rest->size(), 8 * kCacheLine) : 0;
        for (std::size_t at = 0; at < bytes; at += kCacheLine)
            __builtin_prefetch(rest->data() + at, 1);
    }
    KeyStateView state() const { return {fixed(), rest ? BytesView(*rest) : BytesView{}}; }
};

class KeyTable {
public:
    // How far a walk through the entries has come.
    struct Place {
        std::size_t block = 0;
        std::size_t at = 0;

        friend bool operator==(const Place&, const Place&) = default;
    };

    // `initial`, the fixed part of a new key, is borrowed; its length is a multiple of 8.
    explicit KeyTable(BytesView initial);
    ~KeyTable();
    KeyTable(const KeyTable&) = delete;
    KeyTable& operator=(const KeyTable&) = delete;

    std::size_t size() const { return size_; }
    void reserve(std::size_t keys);

    // `hash` is keyHash() of the key. Null: it is not there.
    KeyEntry* find(BytesView key, std::uint64_t hash) const;
    // REQUIRES: the key is not there.
    KeyEntry& add(BytesView key, std::uint64_t hash);
    // Its memory stays until the table ends, and add() gives it to another key of the same size,
    // with `changedIn` as it was.
    void erase(KeyEntry& entry);
    std::size_t erasedEntries() const;
    // Releases the memory of erased entries. The only call that moves entries.
    void compact();
    // Estimates the memory in use, without the bytes of keys and rests.
    std::size_t overheadBytes() const;

    // Begin to fetch what find() will need: first the place in the index; and once that had time to
    // arrive, the entry.
    // Always inlined: GCC drops calls to a function that only prefetches.
    [[gnu::always_inline]] void fetchPlace(std::uint64_t hash) const
    {
        if (!slots_.empty()) __builtin_prefetch(&slots_[tagOf(hash) & (slots_.size() - 1)]);
    }
    // Returns the first entry that may have the key, or null.
    [[gnu::always_inline]] KeyEntry* fetchEntry(std::uint64_t hash) const
    {
        constexpr std::size_t kCacheLine = 64;
        if (slots_.empty()) return nullptr;
        const std::size_t mask = slots_.size() - 1;
        const std::uint32_t tag = tagOf(hash);
        std::size_t at = tag & mask;
        while (slots_[at].tag != tag && slots_[at].entry != kFree)
            at = (at + 1) & mask;
        if (slots_[at].entry == kFree) return nullptr;
        KeyEntry* const entry = entryOf(slots_[at].entry);
        __builtin_prefetch(entry, 1);
        __builtin_prefetch(reinterpret_cast<const char*>(entry) + kCacheLine, 1);
        return entry;
    }

    // Behind the newest entry.
    Place end() const;
    // The next entry in front of `end`, or null. Moves `from` behind it.
    KeyEntry* next(Place& from, const Place& end) const;
    template <class F>
    void forEach(F visit) const
    {
        const Place last = end();
        for (Place at; KeyEntry* const entry = next(at, last);)
            visit(*entry);
    }

private:
    struct Block {
        std::unique_ptr<char[]> bytes;
        std::size_t size = 0;
        std::size_t used = 0;
    };
    // An entry begins at a multiple of 8, so its place in a block has so many bits; the others
    // count blocks, which is enough for 32 GB.
    static constexpr unsigned kPlaceBits = 15;
    static constexpr std::size_t kBlockBytesMax = std::size_t{8} << kPlaceBits;
    static constexpr std::uint32_t kFree = 0xFFFFFFFF;
    struct Slot {
        std::uint32_t tag = 0;        // tagOf() the key's hash
        std::uint32_t entry = kFree;  // its block and its place there, see numberOf()
    };

    // The low bits of a hash are the key's slot, which the keys of a shard have nearly in common.
    static std::uint32_t tagOf(std::uint64_t hash) { return static_cast<std::uint32_t>(hash); }
    std::size_t bytesOf(std::size_t keyLength) const;
    KeyEntry* entryOf(std::uint32_t number) const
    {
        const std::size_t at = std::size_t{number & ((1U << kPlaceBits) - 1)} * 8;
        return reinterpret_cast<KeyEntry*>(blocks_[number >> kPlaceBits].bytes.get() + at);
    }
    void resize(std::size_t slots);
    void put(Slot slot);
    std::uint32_t forget(const KeyEntry& entry);  // gives its number
    std::uint32_t allocate(std::size_t bytes);

    const BytesView initial_;
    std::vector<Block> blocks_;
    std::vector<Slot> slots_;  // none, or a power of two, and never full
    std::map<std::size_t, std::vector<std::uint32_t>> erased_;  // by their bytes
    std::size_t size_ = 0;
};

}  // namespace foreshard
