#pragma once
// KeyTable holds the keys of a shard, each with the fixed part of its state: in blocks,
// so that no entry ever moves, and found through an index of open addressing
// with linear probing. A place of that index has 8 bytes and tells most strangers apart without a
// look at their entries: a key is found with two waits for memory, and both can begin ahead of
// need. Used on one thread.
#include "engine/common/base/short_copy.h"
#include "engine/query/state/keyed_operator.h"

#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

namespace foreshard {

// Followed in memory by the key, the inline bytes and the fixed part, each at a multiple of 8.
struct KeyEntry {
    static constexpr std::size_t kKeyBytesMax = (1U << 27U) - 1;
    static constexpr std::size_t kInlineBytesMax = UINT8_MAX;

    std::unique_ptr<Bytes> rest;  // null: the inline bytes are the variable part
    std::uint32_t keyLength : 27 = 0;
    // KeyedState's notes.
    std::uint32_t touched : 1 = 0;  // by this frame
    std::uint32_t gone : 1 = 0;     // erased: only its memory is left
    std::uint32_t side : 1 = 0;     // another than KeyedState's: the full pack under way lacks it
    std::uint32_t inPack : 1 = 0;   // some pack holds it, so a delta must say when it is forgotten
    std::uint32_t reused : 1 = 0;   // since it was loaded, or since eviction last passed it
    std::uint32_t changedIn : 24 = 0;  // number of the pack that is to hold its newest change
    std::uint32_t inlineBytes : 8 = 0;

    static constexpr std::size_t padded(std::size_t bytes) { return (bytes + 7) / 8 * 8; }
    BytesView key() const { return {reinterpret_cast<const char*>(this + 1), keyLength}; }
    [[gnu::always_inline]] bool hasKey(BytesView other) const { return equalShort(key(), other); }
    const char* inlined() const { return key().data() + padded(keyLength); }
    char* inlined() { return const_cast<char*>(std::as_const(*this).inlined()); }
    const char* fixed() const { return inlined() + padded(inlineBytes); }
    char* fixed() { return inlined() + padded(inlineBytes); }
    // Gives the variable part this size, with undefined content.
    char* resetRest(std::size_t size)
    {
        if (!rest && size == inlineBytes) return inlined();
        if (!rest) rest = std::make_unique<Bytes>();
        rest->resize(size);
        return rest->data();
    }
    // Begins to fetch the start and the end of the rest; best when `rest` itself has arrived.
    // Always inlined: GCC drops calls to a function that only prefetches.
    [[gnu::always_inline]] void prefetchRest() const
    {
        constexpr std::size_t kCacheLine = 64;
        const std::size_t bytes = rest ? std::min(rest->size(), 8 * kCacheLine) : 0;
        for (std::size_t at = 0; at < bytes; at += kCacheLine)
            __builtin_prefetch(rest->data() + at, 1);
        if (rest) __builtin_prefetch(rest->data() + rest->size(), 1);
    }
    [[gnu::always_inline]] KeyStateView state() const
    {
        return {fixed(), rest ? BytesView(*rest) : BytesView(inlined(), inlineBytes)};
    }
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
    // The entry has `inlineBytes` undefined bytes, unless that is above KeyEntry::kInlineBytesMax.
    // REQUIRES: the key is not there.
    KeyEntry& add(BytesView key, std::uint64_t hash, std::size_t inlineBytes = 0);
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
    std::size_t bytesOf(std::size_t keyLength, std::size_t inlineBytes) const
    {
        return sizeof(KeyEntry) + KeyEntry::padded(keyLength) + KeyEntry::padded(inlineBytes)
               + initial_.size();
    }
    std::size_t bytesOf(const KeyEntry& entry) const
    {
        return bytesOf(entry.keyLength, entry.inlineBytes);
    }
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
