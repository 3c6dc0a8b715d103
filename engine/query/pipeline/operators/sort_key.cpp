#include "engine/query/pipeline/operators/sort_key.h"

#include "engine/common/wire/little_endian.h"
#include "engine/query/pipeline/scalar/value_order.h"

namespace foreshard::sql {

void appendSortable(std::uint64_t number, Bytes& out)
{
    appendNumber(out, __builtin_bswap64(number));
}

Bytes sortableTime(std::int64_t ms)
{
    Bytes key;
    appendSortable(sortableCell(ms, {}), key);
    return key;
}

std::int64_t timeOfSortable(BytesView key)
{
    return static_cast<std::int64_t>(__builtin_bswap64(loadNumber<std::uint64_t>(key.data())))
           ^ kNullCell;
}

int compareRows(const RowBatch& batch, std::size_t a, std::size_t b, std::span<const SortKey> order)
{
    for (const SortKey& key : order) {
        const Column& column = batch.columns[key.column];
        if (column.isEqualAt(a, b)) continue;
        if (column.isNullAt(a) || column.isNullAt(b))
            return column.isNullAt(a) == key.nullsFirst ? -1 : 1;
        const bool less = column.type.isText()
                              ? compareTexts(column.texts[a], column.texts[b], column.type) < 0
                              : sortableCell(column.cells[a], column.type)
                                    < sortableCell(column.cells[b], column.type);
        return less != key.descending ? -1 : 1;
    }
    return 0;
}

void appendSortKey(const RowBatch& batch, std::size_t row, std::span<const SortKey> order,
                   Bytes& out)
{
    for (const SortKey& key : order) {
        const Column& column = batch.columns[key.column];
        const bool null = column.isNullAt(row);
        out.push_back(null == key.nullsFirst ? '\0' : '\1');
        if (null) continue;
        if (!column.type.isText()) {
            const std::uint64_t cell = sortableCell(column.cells[row], column.type);
            appendSortable(key.descending ? ~cell : cell, out);
            continue;
        }
        std::size_t at = out.size();
        appendOrderedText(out, column.texts[row], column.type);
        for (; key.descending && at < out.size(); ++at)
            out[at] = static_cast<char>(~out[at]);
    }
}

}  // namespace foreshard::sql
