#include "engine/query/pipeline/operators/aggregation/key_groups.h"

#include "engine/common/model/rows/key_hashes.h"

#include <numeric>

namespace foreshard::sql {

void prefetchEntries(std::span<const std::uint64_t> hashes, const KeyTable& table)
{
    constexpr std::size_t kStep = 8;
    asm volatile("");  // GCC drops calls to a function that only prefetches.
    if (hashes.size() <= 4 * kStep) return;
    table.fetchPlace(hashes[4 * kStep]);
    table.fetchEntry(hashes[3 * kStep]);
    if (const KeyEntry* const entry = table.fetchEntry(hashes[2 * kStep]))
        __builtin_prefetch(entry->rest ? static_cast<const void*>(entry->rest.get())
                                       : entry->fixed());
    if (const KeyEntry* const entry = table.fetchEntry(hashes[kStep])) entry->prefetchRest();
}

KeyGroups::KeyGroups(const RowBatch& batch, const ColumnList& key, std::uint8_t tag)
    : keys_(batch, key, kKeyHeadBytes), lastRows_(batch.size()), groupOf_(batch.size())
{
    batch.slots.withReader(batch.size(), [&](auto slotOf) {
        for (std::size_t row = 0; row < groupOf_.size(); ++row) {
            char* const head = keys_.headOf(row);
            writeSlotPrefix(head, slotOf(row));
            head[kSlotPrefixBytes] = static_cast<char>(tag);
        }
    });
    // The groups' hashes replace those of the rows, which are never fewer.
    hashes_ = keyHashes(keys_.all());
    constexpr std::uint32_t kNoGroup = UINT32_MAX;
    std::vector<std::uint32_t> places(std::bit_ceil(3 * batch.size()), kNoGroup);
    const std::size_t mask = places.size() - 1;
    std::uint32_t groups = 0;
    for (std::uint32_t row = 0; row < groupOf_.size(); ++row) {
        const std::uint64_t hash = hashes_[row];
        std::size_t at = hash & mask;
        std::uint32_t group = places[at];
        while (group != kNoGroup
               && (hashes_[group] != hash || !equalShort(this->key(group), keys_[row])))
            group = places[at = (at + 1) & mask];
        if (group == kNoGroup) hashes_[group = places[at] = groups++] = hash;
        lastRows_[group] = row;
        groupOf_[row] = group;
    }
    hashes_.resize(groups);
    lastRows_.resize(groups);
}

void KeyGroups::sortRows() const
{
    ends_.resize(size() + 1);
    std::uint32_t* const next = ends_.data() + 1;
    for (const std::uint32_t group : groupOf_)
        ++next[group];
    std::exclusive_scan(next, next + size(), next, 0U);
    rows_.resize(groupOf_.size());
    for (std::uint32_t row = 0; row < groupOf_.size(); ++row)
        rows_[next[groupOf_[row]]++] = row;
}

}  // namespace foreshard::sql
