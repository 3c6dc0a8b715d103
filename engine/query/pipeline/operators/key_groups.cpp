#include "engine/query/pipeline/operators/key_groups.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

bool haveEqualKeys(const RowBatch& batch, const ColumnList& key, std::size_t a, std::size_t b)
{
    for (const std::size_t i : key)
        if (!batch.columns[i].isEqualAt(a, b)) return false;
    return true;
}

}  // namespace

KeyGroups::KeyGroups(const RowBatch& batch, const ColumnList& key, std::uint8_t tag)
    : groupOf_(batch.size()), rows_(batch.size())
{
    findGroups(batch, key);
    std::uint32_t rowsAt = 0;
    Bytes head;
    for (Group& group : groups_) {
        group.rowsAt = rowsAt;
        rowsAt += std::exchange(group.rows, 0);
        group.keyAt = keys_.size();
        beginKey(head, batch.slots[group.firstRow], tag);
        packRow(batch, group.firstRow, key, keys_ += head);
        group.keyBytes = keys_.size() - group.keyAt;
    }
    for (std::size_t i = 0; i < size(); ++i)
        groups_[i].hash = keyHash(this->key(i));
    for (std::size_t row = 0; row < groupOf_.size(); ++row) {
        Group& group = groups_[groupOf_[row]];
        rows_[group.rowsAt + group.rows++] = static_cast<std::uint32_t>(row);
    }
}

void KeyGroups::findGroups(const RowBatch& batch, const ColumnList& key)
{
    constexpr std::uint32_t kNoGroup = UINT32_MAX;
    const std::vector<std::uint64_t> hashes = hashRows(batch, key);
    std::vector<std::uint32_t> places(std::bit_ceil(2 * batch.size()), kNoGroup);
    const std::size_t mask = places.size() - 1;
    for (std::size_t row = 0; row < hashes.size(); ++row) {
        std::size_t at = hashes[row] & mask;
        while (places[at] != kNoGroup
               && !haveEqualKeys(batch, key, groups_[places[at]].firstRow, row))
            at = (at + 1) & mask;
        if (places[at] == kNoGroup) {
            places[at] = static_cast<std::uint32_t>(groups_.size());
            groups_.push_back({.firstRow = static_cast<std::uint32_t>(row)});
        }
        groupOf_[row] = places[at];
        ++groups_[places[at]].rows;
    }
}

void KeyGroups::prefetchAfter(std::size_t group, const KeyTable& table) const
{
    constexpr std::size_t kGroupsAhead = 4;
    if (group + 2 * kGroupsAhead < size()) table.fetchPlace(hash(group + 2 * kGroupsAhead));
    if (group + kGroupsAhead < size()) table.fetchEntry(hash(group + kGroupsAhead));
    asm volatile("");  // GCC drops calls to a function that only prefetches.
}

}  // namespace foreshard::sql
