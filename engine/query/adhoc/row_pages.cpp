#include "engine/query/adhoc/row_pages.h"

#include "engine/common/wire/little_endian.h"
#include "engine/query/pipeline/packed_row.h"

#include <algorithm>
#include <array>
#include <utility>

namespace foreshard::sql {
namespace {

constexpr std::size_t kRowHeadBytes = 16;
constexpr std::size_t kPageBytes = 192U << 10U;

}  // namespace

std::uint32_t hashOfKey(BytesView packed) { return static_cast<std::uint32_t>(textHash(packed)); }

void appendCountedRow(Bytes& page, const CountedRow& row)
{
    std::array<char, kRowHeadBytes> head{};
    storeNumber(head.data(), row.hash);
    storeNumber(head.data() + 4, static_cast<std::uint32_t>(row.packed.size()));
    storeNumber(head.data() + 8, row.copies);
    page.append(head.data(), head.size()).append(row.packed);
}

bool takeCountedRow(BytesView& page, CountedRow& row)
{
    if (page.size() < kRowHeadBytes) return false;
    row = {loadNumber<std::uint32_t>(page.data()),
           page.substr(kRowHeadBytes, loadNumber<std::uint32_t>(page.data() + 4)),
           loadNumber<std::int64_t>(page.data() + 8)};
    page.remove_prefix(kRowHeadBytes + row.packed.size());
    return true;
}

CountedRows rowsOfPages(const RowPages& pages)
{
    CountedRows rows;
    for (BytesView page : pages)
        for (CountedRow row; takeCountedRow(page, row);)
            rows.push_back(row);
    return rows;
}

RowPages pagesOfRows(const CountedRows& rows)
{
    PageWriter writer;
    for (const CountedRow& row : rows)
        writer.add(row);
    return writer.take();
}

CountedRows netRows(CountedRows rows)
{
    std::sort(rows.begin(), rows.end());
    for (std::size_t i = 1; i < rows.size(); ++i)
        if (!(rows[i - 1] < rows[i])) rows[i].copies += std::exchange(rows[i - 1].copies, 0);
    std::erase_if(rows, [](const CountedRow& row) { return row.copies == 0; });
    return rows;
}

void PageWriter::add(const CountedRow& row)
{
    appendCountedRow(open_, row);
    bytes_ += kRowHeadBytes + row.packed.size();
    if (open_.size() < kPageBytes) return;
    pages_.emplace_back(open_);
    open_.clear();
}

void PageWriter::add(const RowBatch& rows, const ColumnList& key)
{
    const PackedRows packed(rows, allColumns(rows.columns.size()), 0);
    Bytes packedKey;
    for (std::size_t row = 0; row < rows.size(); ++row) {
        packedKey.clear();
        packRow(rows, row, key, packedKey);
        add({hashOfKey(key.empty() ? packed[row] : BytesView(packedKey)), packed[row],
             rows.retracts[row] != 0 ? -1 : 1});
    }
}

RowPages PageWriter::take()
{
    if (!open_.empty()) pages_.emplace_back(std::exchange(open_, {}));
    bytes_ = 0;
    return std::exchange(pages_, {});
}

}  // namespace foreshard::sql
