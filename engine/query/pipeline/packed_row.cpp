#include "engine/query/pipeline/packed_row.h"

#include "engine/common/base/append_computed.h"
#include "engine/common/base/check.h"
#include "engine/common/base/short_copy.h"
#include "engine/common/base/split_mix.h"
#include "engine/common/model/rows/key_hashes.h"
#include "engine/common/wire/little_endian.h"

#include <utility>

namespace foreshard::sql {
namespace {

constexpr std::uint32_t kNullLength = UINT32_MAX;

inline char* packText(char* to, BytesView text)
{
    storeNumber(to, isNull(text) ? kNullLength : static_cast<std::uint32_t>(text.size()));
    return copyShort(to + sizeof(kNullLength), text);
}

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
        to = packText(to, column.texts[row]);
    }
}

PackedRows::PackedRows(const RowBatch& batch, std::span<const std::size_t> columns,
                       std::size_t headBytes)
{
    constexpr std::size_t kRowsAhead = 16;
    const std::size_t count = batch.size();
    if (count == 0) return;
    struct Source {
        const std::int64_t* cells = nullptr;
        const BytesView* texts = nullptr;
    };
    std::vector<Source> sources;
    std::size_t bytes = headBytes * count;
    for (const std::size_t i : columns) {
        const Column& column = batch.columns[i];
        const bool isText = column.type.isText();
        sources.push_back({column.cells.data(), isText ? column.texts.data() : nullptr});
        bytes += count * (isText ? sizeof(kNullLength) : sizeof(kNullCell));
        for (const BytesView text : std::span(column.texts).first(isText ? count : 0))
            bytes += text.size();
    }
    bytes_ = std::make_unique_for_overwrite<char[]>(bytes);
    char* next = bytes_.get();
    appendComputed(rows_, count, [=, &next, all = std::span(sources)](std::size_t row) {
        char* to = next + headBytes;
        for (const Source source : all) {
            if (source.texts == nullptr) {
                storeNumber(std::exchange(to, to + sizeof(kNullCell)), source.cells[row]);
                continue;
            }
            __builtin_prefetch(source.texts[std::min(row + kRowsAhead, count - 1)].data());
            to = packText(to, source.texts[row]);
        }
        return BytesView(std::exchange(next, to), to);
    });
}

void unpackRow(BytesView& packed, std::span<Column> columns)
{
    NumberReader reader(packed);
    for (Column& column : columns) {
        if (!column.type.isText()) {
            const BytesView cell = reader.takeBytes(sizeof(kNullCell));
            column.cells.push_back(cell.empty() ? 0 : loadNumber<std::int64_t>(cell.data()));
            continue;
        }
        const auto length = reader.take<std::uint32_t>();
        column.texts.push_back(length == kNullLength ? kNullText : reader.takeBytes(length));
    }
    packed = reader.rest();
}

void unpackCopiedRows(std::span<BytesView> packed, std::span<Column> columns, ByteArena& texts)
{
    const auto take = [packed](std::size_t row, std::size_t bytes) {
        FS_CHECK(bytes <= packed[row].size());
        packed[row].remove_prefix(bytes);
        return packed[row].data() - bytes;
    };
    const auto takeCell = [&take](std::size_t row) {
        return loadNumber<std::int64_t>(take(row, sizeof(kNullCell)));
    };
    const auto takeText = [&](std::size_t row) -> BytesView {
        const auto length = loadNumber<std::uint32_t>(take(row, sizeof(kNullLength)));
        if (length == kNullLength) return kNullText;
        if (length == 0) return kZeroLengthText;
        char* const copy = texts.allocate(length);
        return {copy, copyShort(copy, {take(row, length), length})};
    };
    for (Column& column : columns)
        for (std::size_t row = 0; row < packed.size(); ++row)
            column.type.isText() ? column.texts.push_back(takeText(row))
                                 : column.cells.push_back(takeCell(row));
}

std::vector<std::uint64_t> hashRows(const RowBatch& batch, const ColumnList& key)
{
    std::vector<std::uint64_t> hashes(batch.size());
    for (const std::size_t i : key) {
        const Column& column = batch.columns[i];
        const auto mix = [&hashes](const auto& values) {
            for (std::size_t row = 0; row < hashes.size(); ++row)
                hashes[row] =
                    SplitMix64(hashes[row] ^ static_cast<std::uint64_t>(values[row])).next();
        };
        column.type.isText() ? mix(textHashes(column.texts)) : mix(column.cells);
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
