#include "engine/query/pipeline/operators/joins/join_rows.h"

#include "engine/common/base/per_thread.h"

#include <array>

namespace foreshard::sql {
namespace {

constexpr std::size_t kJoinPageBytes = 8U << 10U;
constexpr std::size_t kFirstPageBytes = 384;
constexpr std::size_t kPageGrowthBytes = 32;
constexpr std::size_t kBucketRowsMax = 64;

// Valid until this thread asks again.
BytesView joinPageKey(BytesView headKey, std::uint32_t number)
{
    auto& key = perThread<Bytes, struct JoinPageKey>();
    key.assign(headKey)[kSlotPrefixBytes] += JoinRows::kPageTag;
    appendNumber(key, number);
    return key;
}

}  // namespace

Bytes JoinRows::headKeyOf(const KeyEntry& entry)
{
    Bytes key(entry.key());
    if (tagOfKey(key) < kPageTag) return key;
    key[kSlotPrefixBytes] -= kPageTag;
    key.resize(key.size() - sizeof(std::uint32_t));
    return key;
}

void JoinRows::openHead()
{
    if (head_ == nullptr)
        head_ = &state_.open(headKey_, hash_);
    else
        state_.open(*head_);
}

KeyEntry* JoinRows::findPage(std::uint32_t number) const
{
    const BytesView key = joinPageKey(headKey_, number);
    return state_.find(key, keyHash(key));
}

KeyEntry& JoinRows::openPage(std::uint32_t number)
{
    const BytesView key = joinPageKey(headKey_, number);
    return state_.open(key, keyHash(key));
}

void JoinRows::listEntries(std::vector<KeyEntry*>& out) const
{
    out.clear();
    if (head_ == nullptr) return;
    constexpr std::uint32_t kFetchedAtOnce = 16;
    for (std::uint32_t first = layout_.hashed ? 0 : pages().mark; first != pages().end;) {
        const std::uint32_t count = std::min(kFetchedAtOnce, pages().end - first);
        std::array<std::uint64_t, kFetchedAtOnce> hashes{};
        for (std::uint32_t i = 0; i < count; ++i)
            state_.table().fetchPlace(hashes[i] = keyHash(joinPageKey(headKey_, first + i)));
        for (const std::uint64_t hash : std::span(hashes).first(count))
            state_.table().fetchEntry(hash);
        for (const std::uint64_t hash : std::span(hashes).first(count))
            if (KeyEntry* const page = state_.find(joinPageKey(headKey_, first++), hash))
                out.push_back(page);
    }
    out.push_back(head_);
}

KeyEntry& JoinRows::append(BytesView row)
{
    if (head_ == nullptr) {
        head_ = &state_.add(headKey_, hash_, row.size());
        copyShort(head_->resetRest(row.size()), row);
        return *head_;
    }
    state_.open(*head_);
    const std::size_t growingBytes = kFirstPageBytes + kPageGrowthBytes * pages().end;
    if (EntryStore::bytes(*head_).size()
        >= (layout_.growsPages ? std::min(growingBytes, kJoinPageBytes) : kJoinPageBytes))
        sealHead();
    EntryStore::bytesToWrite(*head_) += row;
    return *head_;
}

void JoinRows::sealHead()
{
    KeyEntry& page = openPage(pages().end);
    page.rest = std::make_unique<Bytes>(EntryStore::bytes(*head_));
    EntryStore::bytesToWrite(*head_).clear();
    state_.setTimer(page, EntryStore::timer(*head_));
    setPages({pages().end + 1, pages().mark});
}

KeyEntry& JoinRows::bucketOf(BytesView packed)
{
    if (pages().end == 0) return *head_;
    KeyEntry& page = openPage(static_cast<std::uint32_t>(textHash(packed) % pages().end));
    if (EntryStore::bytes(page).empty()) setPages({pages().end, pages().mark + 1});
    return page;
}

KeyEntry& JoinRows::entryFor(BytesView packed)
{
    openHead();
    KeyEntry& entry = bucketOf(packed);
    std::size_t rows = 0;
    JoinRow::forEach(EntryStore::bytes(entry), layout_, [&rows](JoinRow /*row*/) { ++rows; });
    // Mostly empty pages mean colliding hashes, which more pages would not separate.
    if (rows < kBucketRowsMax || pages().mark < pages().end / 2) return entry;
    rehash();
    return bucketOf(packed);
}

void JoinRows::rehash()
{
    std::vector<KeyEntry*> entries;
    listEntries(entries);
    Bytes rows;
    std::int64_t timerMs = kNeverMs;
    for (KeyEntry* const entry : entries) {
        state_.open(*entry);
        rows += std::exchange(EntryStore::bytesToWrite(*entry), {});
        timerMs = std::min(timerMs, EntryStore::timer(*entry));
        if (entry != head_) state_.erase(*entry);
    }
    setPages({4 * std::max(1U, pages().end), 0});
    JoinRow::forEach(rows, layout_, [&](JoinRow row) {
        KeyEntry& page = bucketOf(row.packed());
        EntryStore::bytesToWrite(page) += row.all();
        state_.setTimer(page, timerMs);
    });
}

void JoinRows::dropIfEmpty(KeyEntry& entry)
{
    if (!EntryStore::bytes(entry).empty()) return;
    openHead();
    Pages left = pages();
    if (&entry != head_) {
        state_.erase(entry);
        if (layout_.hashed) --left.mark;
        while (!layout_.hashed && left.mark != left.end && findPage(left.mark) == nullptr)
            ++left.mark;
        setPages(left);
    }
    if (left.mark == (layout_.hashed ? 0 : left.end) && EntryStore::bytes(*head_).empty())
        state_.erase(*std::exchange(head_, nullptr));
}

}  // namespace foreshard::sql
