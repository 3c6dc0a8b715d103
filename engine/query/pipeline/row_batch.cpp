#include "engine/query/pipeline/row_batch.h"

#include "engine/common/base/append_computed.h"

#include <algorithm>
#include <numeric>

namespace foreshard::sql {
namespace {

template <class T>
void gatherCells(std::vector<T>& to, const std::vector<T>& from, RowList rows)
{
    if (&to == &from) to.reserve(to.size() + rows.size());
    appendComputed(to, rows.size(),
                   [cells = from.data(), rows](std::size_t i) { return cells[rows[i]]; });
}

template <class T>
void gatherSparse(SparseColumn<T>& to, std::size_t first, const SparseColumn<T>& from, RowList rows)
{
    if (from.empty()) return;
    std::ranges::transform(rows, to.materialize(first + rows.size()) + first,
                           [&](auto row) { return from[row]; });
}

}  // namespace

void Column::append(const Column& from, RowList rows)
{
    type.isText() ? gatherCells(texts, from.texts, rows) : gatherCells(cells, from.cells, rows);
}

RowBatch::RowBatch(const Fields& fields)
{
    columns.reserve(fields.size());
    for (const Field& field : fields)
        columns.push_back({field.type});
}

void RowBatch::clear()
{
    for (Column& column : columns) {
        column.cells.clear();
        column.texts.clear();
    }
    origins.clear();
    retracts.clear();
    slots.clear();
    watermarks.clear();
}

void RowBatch::append(const RowBatch& from, RowList rows)
{
    for (std::size_t i = 0; i < columns.size(); ++i)
        columns[i].append(from.columns[i], rows);
    gatherSparse(watermarks, size(), from.watermarks, rows);
    endRows(from, rows);
}

void RowBatch::endRows(const RowBatch& from, RowList rows)
{
    gatherSparse(retracts, size(), from.retracts, rows);
    gatherSparse(slots, size(), from.slots, rows);
    gatherCells(origins, from.origins, rows);
}

RowBatch RowBatch::select(RowList rows) const
{
    RowBatch out;
    out.columns.reserve(columns.size());
    for (const Column& column : columns)
        out.columns.push_back({column.type});
    out.append(*this, rows);
    return out;
}

std::vector<std::uint32_t> allRows(std::size_t count)
{
    std::vector<std::uint32_t> rows(count);
    std::iota(rows.begin(), rows.end(), 0U);
    return rows;
}

ColumnList allColumns(std::size_t count)
{
    ColumnList columns(count);
    std::iota(columns.begin(), columns.end(), 0U);
    return columns;
}

}  // namespace foreshard::sql
