#pragma once
// RowIndex is a hash table of rows whose buckets are immutable pages. A copy of the page list is a
// snapshot, and a change is prepared while others read. Pure.
#include "engine/query/adhoc/row_pages.h"
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql {

// The packed key of the only row, in a form that is the same for equal values, such as the
// intervals '1 month' and '30 days'.
Bytes normalKeyOf(RowBatch row, const ColumnList& key);

class RowIndex {
public:
    struct Edit {
        std::size_t pageCount = 0;
        std::size_t bytes = 0;
        std::vector<std::pair<std::size_t, SharedBytes>> pages = {};
    };

    // REQUIRES: the changes come from netRows().
    Edit prepare(const CountedRows& changes) const;
    // Leaves the replaced pages in `edit`, so that the caller can free them outside its lock.
    void commit(Edit& edit);

    const RowPages& pages() const { return pages_; }
    std::size_t bytes() const { return bytes_; }
    // Adds the rows with this packed primary key, or with this normalKeyOf().
    void find(const Output& view, BytesView key, PageWriter& out) const;

private:
    Edit merge(const CountedRows& changes) const;

    RowPages pages_ = RowPages(1);  // each is sorted, and has a range of hashes
    std::size_t bytes_ = 0;
};

}  // namespace foreshard::sql
