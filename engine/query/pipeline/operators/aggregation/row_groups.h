#pragma once
// RowGroups numbers the distinct keys of some rows in order of first appearance. Unlike KeyGroups,
// it builds no state keys, and is fast if there are few groups.
#include "engine/query/pipeline/row_batch.h"

namespace foreshard::sql {

class RowGroups {
public:
    // The first `rows` rows, as one group.
    explicit RowGroups(std::size_t rows);
    // Divides the groups by the values of a column. NULL equals NULL.
    void divideBy(const Column& column);

    std::size_t size() const { return lastRows_.size(); }
    // By row.
    RowList groupOfRow() const { return groupOf_; }
    // By group.
    RowList lastRows() const { return lastRows_; }
    std::vector<std::uint32_t> countRows() const;

private:
    // `isSame` compares two rows with equal codes.
    void divide(const auto& codeOf, const auto& isSame);

    std::vector<std::uint32_t> groupOf_;
    std::vector<std::uint32_t> lastRows_;
};

}  // namespace foreshard::sql
