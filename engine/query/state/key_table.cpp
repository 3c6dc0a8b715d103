#include "engine/query/state/key_table.h"

#include "engine/common/base/check.h"
#include "engine/common/model/rows/key_hash.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <new>

namespace foreshard {
namespace {

constexpr std::size_t kFirstBlockBytes = 512;  // most shards of many have few keys
constexpr std::size_t kFirstSlots = 8;
constexpr std::size_t kWalkAheadBytes = 2048;  // are prefetched in a block
// So many erased entries of one size keep the memory of a short rest for the next key.
constexpr std::size_t kSpareRestsMax = 4096;
constexpr std::size_t kSpareRestBytesMax = 128;

// At three quarters full, a search of linear probing ends within a cache line or two. A small index
// is in the cache, where mispredicted probes cost more than its size, so it is kept emptier.
constexpr bool tooMany(std::size_t keys, std::size_t slots)
{
    constexpr std::size_t kSmallSlots = 1U << 14U;
    return keys * 8 > slots * (slots <= kSmallSlots ? 3 : 6);
}

}  // namespace

KeyTable::KeyTable(BytesView initial) : initial_(initial)
{
    FS_CHECK(!initial.empty() && initial.size() % alignof(double) == 0);
}

KeyTable::~KeyTable()
{
    for (const auto& [bytes, numbers] : erased_)
        for (std::size_t i = 0; i < std::min(numbers.size(), kSpareRestsMax); ++i)
            entryOf(numbers[i])->rest.reset();
    forEach([](KeyEntry& entry) { entry.~KeyEntry(); });
}

void KeyTable::reserve(std::size_t keys)
{
    if (!tooMany(keys, slots_.size())) return;
    std::size_t slots = std::bit_ceil(keys);
    while (tooMany(keys, slots))
        slots *= 2;
    resize(slots);
}

void KeyTable::resize(std::size_t slots)
{
    const std::vector<Slot> old = std::exchange(slots_, std::vector<Slot>(slots));
    for (const Slot& slot : old) {
        if (slot.entry != kFree) put(slot);
    }
}

void KeyTable::put(Slot slot)
{
    const std::size_t mask = slots_.size() - 1;
    std::size_t at = slot.tag & mask;
    while (slots_[at].entry != kFree)
        at = (at + 1) & mask;
    slots_[at] = slot;
}

KeyEntry* KeyTable::find(BytesView key, std::uint64_t hash) const
{
    if (slots_.empty()) return nullptr;
    const std::size_t mask = slots_.size() - 1;
    const std::uint32_t tag = tagOf(hash);
    for (std::size_t at = tag & mask; slots_[at].entry != kFree; at = (at + 1) & mask) {
        if (slots_[at].tag != tag) continue;
        KeyEntry* const entry = entryOf(slots_[at].entry);
        if (entry->hasKey(key)) return entry;
    }
    return nullptr;
}

std::uint32_t KeyTable::allocate(std::size_t bytes)
{
    if (const auto free = erased_.find(bytes); free != erased_.end() && !free->second.empty()) {
        const std::uint32_t number = free->second.back();
        free->second.pop_back();
        // The next keys get these entries, which have usually left the cache.
        constexpr std::size_t kAhead = 4;
        const std::vector<std::uint32_t>& next = free->second;
        if (next.size() >= 2 * kAhead) {
            const char* const later =
                reinterpret_cast<char*>(entryOf(next[next.size() - 2 * kAhead]));
            __builtin_prefetch(later, 1);
            __builtin_prefetch(later + bytes - 1, 1);
            __builtin_prefetch(entryOf(next[next.size() - kAhead])->rest.get(), 1);
        }
        return number;
    }
    if (blocks_.empty() || blocks_.back().size - blocks_.back().used < bytes) {
        const std::size_t next =
            blocks_.empty() ? kFirstBlockBytes : std::min(2 * blocks_.back().size, kBlockBytesMax);
        const std::size_t size = std::max(next, bytes);
        FS_CHECK(blocks_.size() < kFree >> kPlaceBits);
        // Not make_unique, which would fill the block with zeros first.
        blocks_.push_back({std::unique_ptr<char[]>(new char[size]), size, 0});
    }
    Block& block = blocks_.back();
    __builtin_prefetch(block.bytes.get() + std::min(block.used + kWalkAheadBytes, block.size), 1);
    new (block.bytes.get() + block.used) KeyEntry;
    const std::size_t number = (blocks_.size() - 1) << kPlaceBits | block.used / 8;
    block.used += bytes;
    return static_cast<std::uint32_t>(number);
}

KeyEntry& KeyTable::add(BytesView key, std::uint64_t hash, std::size_t inlineBytes)
{
    FS_CHECK(key.size() <= KeyEntry::kKeyBytesMax);
    if (inlineBytes > KeyEntry::kInlineBytesMax) inlineBytes = 0;
    const std::uint32_t number = allocate(bytesOf(key.size(), inlineBytes));
    KeyEntry* const entry = entryOf(number);
    entry->gone = 0;
    entry->keyLength = key.size() & KeyEntry::kKeyBytesMax;
    entry->inlineBytes = inlineBytes & KeyEntry::kInlineBytesMax;
    if (inlineBytes > 0) entry->rest.reset();
    copyShort(reinterpret_cast<char*>(entry + 1), key);
    copyShort(entry->fixed(), initial_);
    if (tooMany(size_ + 1, slots_.size())) resize(std::max(kFirstSlots, 2 * slots_.size()));
    put({tagOf(hash), number});
    ++size_;
    return *entry;
}

std::uint32_t KeyTable::forget(const KeyEntry& entry)
{
    const std::size_t mask = slots_.size() - 1;
    std::size_t hole = tagOf(keyHash(entry.key())) & mask;
    while (entryOf(slots_[hole].entry) != &entry)
        hole = (hole + 1) & mask;
    const std::uint32_t number = slots_[hole].entry;
    // Those behind it move up, as far as their searches begin no later than at the hole.
    for (std::size_t at = (hole + 1) & mask; slots_[at].entry != kFree; at = (at + 1) & mask) {
        if (((at - slots_[at].tag) & mask) < ((at - hole) & mask)) continue;
        slots_[hole] = slots_[at];
        hole = at;
    }
    slots_[hole] = {};
    --size_;
    return number;
}

void KeyTable::erase(KeyEntry& entry)
{
    std::vector<std::uint32_t>& erased = erased_[bytesOf(entry)];
    erased.push_back(forget(entry));
    if (entry.rest && entry.rest->capacity() <= kSpareRestBytesMax
        && erased.size() <= kSpareRestsMax)
        entry.rest->clear();
    else
        entry.rest.reset();
    entry.gone = 1;
}

std::size_t KeyTable::erasedEntries() const
{
    std::size_t count = 0;
    for (const auto& [bytes, numbers] : erased_)
        count += numbers.size();
    return count;
}

void KeyTable::compact()
{
    erased_.clear();
    slots_ = std::vector<Slot>();
    reserve(std::exchange(size_, 0));
    for (Block& block : std::exchange(blocks_, {})) {
        for (std::size_t at = 0; at < block.used;) {
            auto* const entry = reinterpret_cast<KeyEntry*>(block.bytes.get() + at);
            at += bytesOf(*entry);
            if (entry->gone) {
                entry->rest.reset();
                continue;
            }
            KeyEntry& moved = add(entry->key(), keyHash(entry->key()), entry->inlineBytes);
            std::memcpy(moved.inlined(), entry->inlined(),
                        KeyEntry::padded(entry->inlineBytes) + initial_.size());
            moved = std::move(*entry);
        }
        block.bytes.reset();
    }
}

std::size_t KeyTable::overheadBytes() const
{
    constexpr std::size_t kSamples = 32;
    constexpr std::size_t kSpareBytesMax = 128;  // one large rest must not distort the sample
    std::size_t samples = 0;
    std::size_t bytes = 0;
    for (std::size_t at = 0; at < std::min(slots_.size(), 8 * kSamples) && samples < kSamples;
         ++at) {
        if (slots_[at].entry == kFree) continue;
        ++samples;
        const KeyEntry& entry = *entryOf(slots_[at].entry);
        if (const Bytes* const rest = entry.rest.get())
            bytes += entry.inlineBytes + sizeof(Bytes)
                     + std::min(rest->capacity() - rest->size(), kSpareBytesMax);
    }
    return slots_.size() * sizeof(Slot)
           + size_ * (bytesOf(0, 0) + bytes / std::max<std::size_t>(1, samples));
}

KeyTable::Place KeyTable::end() const
{
    return blocks_.empty() ? Place{} : Place{blocks_.size() - 1, blocks_.back().used};
}

KeyEntry* KeyTable::next(Place& from, const Place& end) const
{
    while (from != end) {
        const Block& block = blocks_[from.block];
        if (from.at == block.used) {
            from = {from.block + 1, 0};
            continue;
        }
        auto* const entry = reinterpret_cast<KeyEntry*>(block.bytes.get() + from.at);
        __builtin_prefetch(block.bytes.get() + std::min(from.at + kWalkAheadBytes, block.used));
        from.at += bytesOf(*entry);
        if (!entry->gone) return entry;
    }
    return nullptr;
}

}  // namespace foreshard
