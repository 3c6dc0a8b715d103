#include "engine/query/adhoc/row_index.h"

#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/scalar/foreign_types.h"

namespace foreshard::sql {
namespace {

// On average, after the table has grown. It grows again at three times this size.
constexpr std::size_t kBucketBytes = 384;

std::size_t bucketOf(std::uint32_t hash, std::size_t buckets) { return hash * buckets >> 32U; }

// Copies the rows before `change`, and then its sum with an equal row.
void mergeChange(BytesView& old, CountedRow change, Bytes& merged)
{
    const char* const start = old.data();
    BytesView after = old;
    CountedRow row;
    while (takeCountedRow(after, row) && row < change)
        old = after;
    merged.append(start, old.data());
    if (!old.empty() && !(change < row)) {
        change.copies += row.copies;
        old = after;
    }
    if (change.copies > 0) appendCountedRow(merged, change);
}

}  // namespace

Bytes normalKeyOf(RowBatch row, const ColumnList& key)
{
    ValueContext context;
    for (const std::size_t column : key)
        normalizeColumn(row.columns[column], context, true);
    Bytes packed;
    packRow(row, 0, key, packed);
    return packed;
}

RowIndex::Edit RowIndex::merge(const CountedRows& changes) const
{
    Edit edit{pages_.size(), bytes_};
    Bytes merged;
    for (auto next = changes.begin(); next != changes.end(); merged.clear()) {
        const std::size_t bucket = bucketOf(next->hash, pages_.size());
        BytesView old = pages_[bucket];
        for (; next != changes.end() && bucketOf(next->hash, pages_.size()) == bucket; ++next)
            mergeChange(old, *next, merged);
        edit.pages.emplace_back(bucket, merged.append(old));
        edit.bytes += merged.size() - pages_[bucket].size();
    }
    return edit;
}

RowIndex::Edit RowIndex::prepare(const CountedRows& changes) const
{
    Edit edit = merge(changes);
    if (edit.bytes <= 3 * kBucketBytes * pages_.size()) return edit;
    RowIndex changed = *this;
    changed.commit(edit);
    RowIndex larger;
    larger.pages_.assign(edit.bytes / kBucketBytes, SharedBytes());
    return larger.merge(rowsOfPages(changed.pages_));
}

void RowIndex::commit(Edit& edit)
{
    if (edit.pageCount != pages_.size()) pages_.assign(edit.pageCount, SharedBytes());
    for (auto& [bucket, page] : edit.pages)
        std::swap(pages_[bucket], page);
    bytes_ = edit.bytes;
}

void RowIndex::find(const Output& view, BytesView key, PageWriter& out) const
{
    const std::uint32_t hash = hashOfKey(key);
    BytesView page = pages_[bucketOf(hash, pages_.size())];
    for (CountedRow row; takeCountedRow(page, row) && row.hash <= hash;) {
        if (row.hash < hash) continue;
        RowBatch cells(view.columns);
        BytesView packed = row.packed;
        unpackRow(packed, cells.columns);
        Bytes found;
        packRow(cells, 0, view.primaryKey, found);
        if (found == key || normalKeyOf(cells, view.primaryKey) == key) out.add(row);
    }
}

}  // namespace foreshard::sql
