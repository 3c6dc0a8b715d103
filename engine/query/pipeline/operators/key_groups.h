#pragma once
// KeyGroups groups the rows of a batch by their state key, in order of first appearance, so that an
// operator reads and writes the state of each key once per frame.
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/state/key_table.h"

namespace foreshard::sql {

class KeyGroups {
public:
    // A state key is the row's slot, `tag` and the packed `key` columns.
    KeyGroups(const RowBatch& batch, const ColumnList& key, std::uint8_t tag);

    std::size_t size() const { return groups_.size(); }
    BytesView key(std::size_t group) const
    {
        return {keys_.data() + groups_[group].keyAt, groups_[group].keyBytes};
    }
    std::uint64_t hash(std::size_t group) const { return groups_[group].hash; }
    // Ascending.
    RowList rows(std::size_t group) const
    {
        return {rows_.data() + groups_[group].rowsAt, groups_[group].rows};
    }
    // By row.
    RowList groupOfRow() const { return groupOf_; }
    // Begins to fetch the entries of the groups that follow this one.
    void prefetchAfter(std::size_t group, const KeyTable& table) const;

private:
    struct Group {
        std::uint64_t hash = 0;
        std::size_t keyAt = 0;
        std::size_t keyBytes = 0;
        std::uint32_t firstRow = 0;
        std::uint32_t rowsAt = 0;
        std::uint32_t rows = 0;
    };

    void findGroups(const RowBatch& batch, const ColumnList& key);

    Bytes keys_;
    std::vector<Group> groups_;
    std::vector<std::uint32_t> groupOf_;
    std::vector<std::uint32_t> rows_;
};

}  // namespace foreshard::sql
