#pragma once
// Rows or changes as a list of immutable pages, which threads and machines share. The bytes are in
// engine/server/views/FORMAT.md. Pure.
#include "engine/common/base/shared_bytes.h"
#include "engine/query/pipeline/row_batch.h"

#include <tuple>

namespace foreshard::sql {

using RowPages = Pieces;

struct CountedRow {
    std::uint32_t hash = 0;   // of the packed key
    BytesView packed = {};    // see packRow()
    std::int64_t copies = 1;  // negative for a deletion

    friend bool operator<(const CountedRow& a, const CountedRow& b)
    {
        return std::tie(a.hash, a.packed) < std::tie(b.hash, b.packed);
    }
};
using CountedRows = std::vector<CountedRow>;

std::uint32_t hashOfKey(BytesView packed);
void appendCountedRow(Bytes& page, const CountedRow& row);
// False at the end of the page.
bool takeCountedRow(BytesView& page, CountedRow& row);

// The rows point into the pages.
CountedRows rowsOfPages(const RowPages& pages);
RowPages pagesOfRows(const CountedRows& rows);
// Sorts the rows, adds up equal ones, and drops those that cancel out.
CountedRows netRows(CountedRows rows);

class PageWriter {
public:
    void add(const CountedRow& row);
    // An empty key stands for all columns.
    void add(const RowBatch& rows, const ColumnList& key = {});
    std::size_t bytes() const { return bytes_; }
    RowPages take();

private:
    RowPages pages_;
    Bytes open_;
    std::size_t bytes_ = 0;
};

}  // namespace foreshard::sql
