// The half of column_codec.h that encodes.
#include "engine/common/base/check.h"
#include "engine/common/wire/column_codec.h"
#include "engine/common/wire/column_layout.h"
#include "engine/common/wire/little_endian.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <numeric>
#include <utility>

namespace foreshard {
namespace {

using namespace column_layout;

constexpr std::size_t kWord = sizeof(std::uint64_t);
constexpr std::size_t kVarintBytesMax = 10;

inline std::int64_t placeOf(BytesView text, BytesView raw)
{
    if (liesWithin(text, raw)) [[likely]]
        return text.data() - raw.data();
    return isNull(text) ? kNullPlace : text.empty() ? 0 : kHeapPlace;
}

// Returns the end. Most rows are too short to be worth a call.
inline char* copyRow(BytesView row, char* to)
{
    constexpr std::size_t kStep = 64;
    if (row.size() < kStep || row.size() > 3 * kStep) return std::copy(row.begin(), row.end(), to);
    std::memcpy(to, row.data(), kStep);
    if (row.size() > 2 * kStep) std::memcpy(to + kStep, row.data() + kStep, kStep);
    std::memcpy(to + row.size() - kStep, row.end() - kStep, kStep);
    return to + row.size();
}

// Only grows, so that an encoder fills its vectors with zeros once.
template <class T>
void growTo(std::vector<T>& values, std::size_t size)
{
    if (values.size() < size) values.resize(size);
}

}  // namespace

// Of cells from which the absent value was subtracted, so that it is 0.
struct ColumnEncoder::CellRange {
    void add(std::uint64_t cell)
    {
        lowest = std::min(lowest, cell);
        belowLowestPresent = std::min(belowLowestPresent, cell - 1);
        highest = std::max(highest, cell);
    }

    std::uint64_t lowest = UINT64_MAX;
    std::uint64_t belowLowestPresent = UINT64_MAX;
    std::uint64_t highest = 0;
};

char* ColumnEncoder::room(std::size_t bytes)
{
    if (columns_.size() < used_ + bytes) columns_.resize(2 * (used_ + bytes));
    return columns_.data() + used_;
}

void ColumnEncoder::putVarint(std::uint64_t value)
{
    room(kVarintBytesMax);
    for (; value >= 0x80; value >>= 7U)
        columns_[used_++] = static_cast<char>(value | 0x80U);
    columns_[used_++] = static_cast<char>(value);
}

// Frame of reference (Goldstein, Ramakrishnan and Shaft, 1998), in whole bytes.
void ColumnEncoder::putCells(CellRange range, std::int64_t absent)
{
    const bool coded = range.lowest == 0 && range.highest != 0;
    const std::uint64_t low = coded ? range.belowLowestPresent : range.lowest;
    const std::uint64_t base = low + static_cast<std::uint64_t>(absent);
    const auto width = static_cast<std::size_t>(std::bit_width(range.highest - low) + 7) / 8;

    *room(1) = static_cast<char>(width | (coded ? kHasAbsent : 0U));
    ++used_;
    putVarint(base << 1U ^ (0 - (base >> 63U)));
    if (width == 0) return;
    const std::span<const std::uint64_t> cells(cells_.data(), rows_.size());
    char* const begin = room(cells.size() * width + kWord);
    const auto pack = [=](auto codeOf) {
        char* to = begin;
#pragma GCC unroll 4
        for (const std::uint64_t cell : cells)
            storeNumber(std::exchange(to, to + width), codeOf(cell));
    };
    if (coded)
        pack([low](std::uint64_t cell) { return std::max(cell, low) - low; });
    else
        pack([low](std::uint64_t cell) { return cell - low; });
    used_ += cells.size() * width;
}

template <class CellAt>
ColumnEncoder::CellRange ColumnEncoder::putEach(std::int64_t absent, CellAt cellAt)
{
    CellRange range;
    std::uint64_t* const to = cells_.data();
    for (std::size_t i = 0, rows = rows_.size(); i < rows; ++i) {
        const auto cell =
            static_cast<std::uint64_t>(cellAt(i)) - static_cast<std::uint64_t>(absent);
        range.add(to[i] = cell);
    }
    putCells(range, absent);
    return range;
}

template <class T>
void ColumnEncoder::put(const SparseColumn<T>& column, std::int64_t absent)
{
    if (column.empty()) {
        *room(1) = static_cast<char>(kAllDefault);
        ++used_;
        return;
    }
    column.withReader(records_->size(), [&, rows = rows_.data()](auto valueOf) {
        putEach(absent, [=](std::size_t i) { return valueOf(rows[i]); });
    });
}

void ColumnEncoder::putRawLengths()
{
    const BytesView* const from = records_->raw.data();
    BytesView* to = raw_.data();
    std::size_t bytes = 0;
    for (const std::uint32_t row : rows_)
        bytes += (*to++ = from[row]).size();
    putVarint(rawBytes_ = bytes);
    putEach(0, [raw = raw_.data()](std::size_t i) { return raw[i].size(); });
}

void ColumnEncoder::putTexts(const SparseColumn<BytesView>& column)
{
    if (column.empty()) return put(SparseColumn<std::int64_t>(), 0);
    const BytesView* const raw = raw_.data();
    const std::uint32_t* const rows = rows_.data();
    column.withReader(records_->size(), [&](auto textOf) {
        // One pass gathers both, because the rows of a frame are scattered over the block.
        const std::size_t count = rows_.size();
        std::uint64_t* const cells = cells_.data();
        CellRange places;
        CellRange lengths;
        for (std::size_t i = 0; i < count; ++i) {
            const BytesView text = textOf(rows[i]);
            places.add(cells[i] = static_cast<std::uint64_t>(placeOf(text, raw[i]) - kNullPlace));
            lengths.add(cells[count + i] = text.size());
        }
        putCells(places, kNullPlace);
        std::copy_n(cells + count, count, cells);
        putCells(lengths, 0);
        const bool anyInHeap = places.belowLowestPresent + 1 == kHeapPlace - kNullPlace;
        for (std::size_t i = 0; anyInHeap && i < rows_.size(); ++i) {
            const BytesView text = textOf(rows[i]);
            if (placeOf(text, raw[i]) != kHeapPlace) continue;
            std::memcpy(room(text.size()), text.data(), text.size());
            used_ += text.size();
        }
    });
}

std::size_t ColumnEncoder::prepare(const RecordColumns& records,
                                   std::span<const std::uint32_t> rows)
{
    FS_CHECK(!rows.empty() && rows.size() <= kFrameRowsMax);
    FS_CHECK(rows.size() * (records.numbers.size() + records.texts.size()) <= kFrameCellsMax);
    records_ = &records;
    rows_ = rows;
    growTo(cells_, 2 * rows.size());  // a text column has two
    growTo(raw_, rows.size());
    used_ = 0;
    storeNumber(room(kWord), kMagic);
    used_ = kWord;
    const Offset first = records.offset(rows.front());
    for (const std::uint64_t count :
         {rows.size(), records.numbers.size(), records.texts.size(), first})
        putVarint(count);

    putRawLengths();
    records.skipped.withReader(records.size(), [&, at = rows.data()](auto skippedAt) {
        const std::uint64_t before = at[0] + skippedAt(at[0]);
        putEach(0, [=](std::size_t i) { return at[i] + skippedAt(at[i]) - before - i; });
    });
    put(records.kinds, 0);
    put(records.reasons, 0);
    put(records.sources, 0);
    put(records.eventTimes, 0);
    put(records.streamTimes, kNoTime);
    for (const auto* column : {&records.keys, &records.types, &records.packedValues})
        putTexts(*column);
    for (const SparseColumn<BytesView>& column : records.texts)
        putTexts(column);
    for (const NumberColumn& column : records.numbers) {
        putVarint(column.scale());
        put(column.cells(), NumberColumn::kNull);
    }

    const std::size_t padding = (0 - (used_ + rawBytes_)) % kWord;
    storeNumber(room(kWord), std::uint64_t{0});
    used_ += padding;
    return used_ + rawBytes_ + kWord;
}

void ColumnEncoder::write(char* to) const
{
    to = std::copy_n(columns_.data(), used_, to);
    const BytesView* const raw = raw_.data();
    constexpr std::size_t kRowsAhead = 12;
    constexpr std::size_t kBytesAhead = 1024;
    constexpr std::size_t kCacheLine = 64;
    for (std::size_t i = 0, rows = rows_.size(); i < rows; ++i) {
        const BytesView later = raw[std::min(i + kRowsAhead, rows - 1)];
        __builtin_prefetch(later.data());
        __builtin_prefetch(later.data() + later.size() / 2);
        __builtin_prefetch(later.data() + later.size());
        __builtin_prefetch(to + kBytesAhead, 1);
        __builtin_prefetch(to + kBytesAhead + kCacheLine, 1);
        to = copyRow(raw[i], to);
    }
    storeNumber(to, kNoTime);
}

Bytes encodeRecords(const RecordColumns& records)
{
    std::vector<std::uint32_t> rows(records.size());
    std::iota(rows.begin(), rows.end(), 0U);
    ColumnEncoder encoder;
    Bytes packed(encoder.prepare(records, rows), '\0');
    encoder.write(packed.data());
    return packed;
}

}  // namespace foreshard
