// The half of column_codec.h that encodes.
#include "engine/base/check.h"
#include "engine/wire/column_codec.h"
#include "engine/wire/column_layout.h"
#include "engine/wire/little_endian.h"

#include <algorithm>
#include <bit>
#include <numeric>

namespace foreshard {
namespace {

using namespace column_layout;

constexpr std::size_t kWord = sizeof(std::uint64_t);
constexpr std::size_t kVarintBytesMax = 10;

std::int64_t placeOf(BytesView text, BytesView raw)
{
    if (isNull(text)) return kNullPlace;
    if (text.empty()) return 0;
    return liesWithin(text, raw) ? text.data() - raw.data() : kHeapPlace;
}

}  // namespace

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
void ColumnEncoder::putCells(std::int64_t absent)
{
    std::int64_t low = INT64_MAX;
    std::int64_t high = INT64_MIN;
    std::size_t absents = 0;
    for (const std::int64_t cell : cells_) {
        const bool missing = cell == absent;
        absents += missing ? 1 : 0;
        low = std::min(low, missing ? INT64_MAX : cell);
        high = std::max(high, missing ? INT64_MIN : cell);
    }
    if (absents == cells_.size()) {
        low = high = absent;
        absents = 0;
    }
    const std::uint64_t range = static_cast<std::uint64_t>(high) - static_cast<std::uint64_t>(low);
    // With all 64 bits in use, the absent value is stored like any other.
    const bool coded = absents > 0 && range != UINT64_MAX;
    const std::uint64_t base = static_cast<std::uint64_t>(low) - (coded ? 1 : 0);
    const std::size_t width = (std::bit_width(range + (coded ? 1 : 0)) + 7) / 8;

    *room(1) = static_cast<char>(width | (coded ? kHasAbsent : 0U));
    ++used_;
    putVarint(base << 1U ^ (0 - (base >> 63U)));
    if (width == 0) return;
    char* to = room(cells_.size() * width + kWord);
    for (const std::int64_t cell : cells_) {
        storeNumber(to, coded && cell == absent ? 0 : static_cast<std::uint64_t>(cell) - base);
        to += width;
    }
    used_ += cells_.size() * width;
}

template <class T>
void ColumnEncoder::put(const SparseColumn<T>& column, std::int64_t absent)
{
    if (column.empty()) {
        *room(1) = static_cast<char>(kAllDefault);
        ++used_;
        return;
    }
    std::int64_t* to = cells_.data();
    for (const std::uint32_t row : rows_)
        *to++ = static_cast<std::int64_t>(column[row]);
    putCells(absent);
}

void ColumnEncoder::putTexts(const SparseColumn<BytesView>& column)
{
    if (column.empty()) return put(SparseColumn<std::int64_t>(), 0);
    const BytesView* const raw = records_->raw.data();
    bool anyInHeap = false;
    std::int64_t* to = cells_.data();
    for (const std::uint32_t row : rows_) {
        *to = placeOf(column[row], raw[row]);
        anyInHeap |= *to++ == kHeapPlace;
    }
    putCells(kNullPlace);
    to = cells_.data();
    for (const std::uint32_t row : rows_)
        *to++ = static_cast<std::int64_t>(column[row].size());
    putCells(0);
    if (!anyInHeap) return;
    for (const std::uint32_t row : rows_) {
        const BytesView text = column[row];
        if (placeOf(text, raw[row]) != kHeapPlace) continue;
        std::memcpy(room(text.size()), text.data(), text.size());
        used_ += text.size();
    }
}

std::size_t ColumnEncoder::prepare(const RecordColumns& records,
                                   std::span<const std::uint32_t> rows)
{
    FS_CHECK(!rows.empty() && rows.size() <= kFrameRowsMax);
    FS_CHECK(rows.size() * (records.numbers.size() + records.texts.size()) <= kFrameCellsMax);
    records_ = &records;
    rows_ = rows;
    cells_.resize(rows.size());
    used_ = 0;
    storeNumber(room(kWord), kMagic);
    used_ = kWord;
    const Offset first = records.offset(rows.front());
    for (const std::uint64_t count :
         {rows.size(), records.numbers.size(), records.texts.size(), first})
        putVarint(count);

    std::ranges::transform(rows, cells_.begin(), [raw = records.raw.data()](std::uint32_t row) {
        return std::ssize(raw[row]);
    });
    rawBytes_ = static_cast<std::size_t>(std::reduce(cells_.begin(), cells_.end()));
    putVarint(rawBytes_);
    putCells(0);
    std::int64_t* const skipped = cells_.data();
    for (std::size_t i = 0; i < rows.size(); ++i)
        skipped[i] = static_cast<std::int64_t>(rows[i] - rows[0] - i + records.skipped[rows[i]]
                                               - records.skipped[rows[0]]);
    putCells(0);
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
    const BytesView* const raw = records_->raw.data();
    constexpr std::size_t kRowsAhead = 8;
    constexpr std::size_t kBytesAhead = 1024;
    for (std::size_t i = 0; i < rows_.size(); ++i) {
        const BytesView later = raw[rows_[std::min(i + kRowsAhead, rows_.size() - 1)]];
        __builtin_prefetch(later.data());
        __builtin_prefetch(later.data() + later.size() / 2);
        __builtin_prefetch(later.data() + later.size());
        __builtin_prefetch(to + kBytesAhead, 1);
        __builtin_prefetch(to + kBytesAhead + 64, 1);
        to = std::copy(raw[rows_[i]].begin(), raw[rows_[i]].end(), to);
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
