#include "engine/query/pipeline/packed_row.h"

#include "engine/common/base/check.h"
#include "engine/common/base/split_mix.h"
#include "engine/common/wire/little_endian.h"

namespace foreshard::sql {
namespace {

constexpr std::uint32_t kNullLength = UINT32_MAX;

}  // namespace

void packRow(const RowBatch& batch, std::size_t row, std::span<const std::size_t> columns,
             Bytes& out)
{
    std::size_t bytes = 0;
    for (const std::size_t i : columns) {
        const Column& column = batch.columns[i];
        bytes += column.type.isText() ? sizeof(kNullLength) + column.texts[row].size()
                                      : sizeof(kNullCell);
    }
    out.resize(out.size() + bytes);
    char* to = out.data() + out.size() - bytes;
    for (const std::size_t i : columns) {
        const Column& column = batch.columns[i];
        if (!column.type.isText()) {
            storeNumber(to, column.cells[row]);
            to += sizeof(kNullCell);
            continue;
        }
        const BytesView text = column.texts[row];
        storeNumber(to, isNull(text) ? kNullLength : static_cast<std::uint32_t>(text.size()));
        to += sizeof(kNullLength);
        to += text.copy(to, text.size());
    }
}

void unpackRow(BytesView& packed, std::span<Column> columns)
{
    NumberReader reader(packed);
    for (Column& column : columns) {
        if (!column.type.isText()) {
            column.cells.push_back(reader.take<std::int64_t>());
            continue;
        }
        const auto length = reader.take<std::uint32_t>();
        column.texts.push_back(length == kNullLength ? kNullText : reader.takeBytes(length));
    }
    packed = reader.rest();
}

std::vector<std::uint64_t> hashRows(const RowBatch& batch, const ColumnList& key)
{
    std::vector<std::uint64_t> hashes(batch.size());
    for (const std::size_t i : key) {
        const Column& column = batch.columns[i];
        for (std::size_t row = 0; row < hashes.size(); ++row) {
            const std::uint64_t value = column.type.isText()
                                            ? textHash(column.texts[row])
                                            : static_cast<std::uint64_t>(column.cells[row]);
            hashes[row] = SplitMix64(hashes[row] ^ value).next();
        }
    }
    return hashes;
}

void assignSlots(RowBatch& batch, const ColumnList& key, std::uint32_t first, std::uint32_t last)
{
    FS_CHECK(first < last);
    std::uint32_t* to = batch.slots.materialize(batch.size());
    for (const std::uint64_t hash : hashRows(batch, key))
        *to++ = first + static_cast<std::uint32_t>((hash >> 32U) * (last - first) >> 32U);
}

}  // namespace foreshard::sql
