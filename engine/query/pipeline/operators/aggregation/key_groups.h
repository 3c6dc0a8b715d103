#pragma once
// KeyGroups groups the rows of a batch by their state key, in order of first appearance, so that an
// operator reads and writes the state of each key once per frame.
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/state/key_table.h"

namespace foreshard::sql {

// Begins to fetch the entries whose hashes follow the first. Each step needs the memory that the
// previous one has fetched.
void prefetchEntries(std::span<const std::uint64_t> hashes, const KeyTable& table);

class KeyGroups {
public:
    // A state key is the row's slot, `tag` and the packed `key` columns.
    KeyGroups(const RowBatch& batch, const ColumnList& key, std::uint8_t tag);

    std::size_t size() const { return hashes_.size(); }
    BytesView key(std::size_t group) const { return keys_[lastRows_[group]]; }
    std::uint64_t hash(std::size_t group) const { return hashes_[group]; }
    // Ascending.
    RowList rows(std::size_t group) const
    {
        if (ends_.empty()) sortRows();
        return {rows_.data() + ends_[group], rows_.data() + ends_[group + 1]};
    }
    // By row.
    RowList groupOfRow() const { return groupOf_; }
    // By group.
    RowList lastRows() const { return lastRows_; }
    // Begins to fetch the entries of the groups that follow this one.
    void prefetchAfter(std::size_t group, const KeyTable& table) const
    {
        prefetchEntries(std::span(hashes_).subspan(group), table);
    }

private:
    void sortRows() const;

    PackedRows keys_;
    std::vector<std::uint64_t> hashes_;
    std::vector<std::uint32_t> lastRows_;
    std::vector<std::uint32_t> groupOf_;
    // Computed on first use.
    mutable std::vector<std::uint32_t> rows_;
    mutable std::vector<std::uint32_t> ends_;  // after a leading 0
};

}  // namespace foreshard::sql
