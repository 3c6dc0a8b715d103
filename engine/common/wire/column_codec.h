#pragma once
// The records of a format 3 frame: packed columns, with keys and texts that point into the raw
// bytes instead of repeating them. FORMAT.md gives the bytes. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/rows/record_columns.h"

#include <cstdint>
#include <span>
#include <vector>

namespace foreshard {

// Limits of one frame. They bound what a decoder allocates.
inline constexpr std::size_t kFrameRowsMax = std::size_t{1} << 16U;
inline constexpr std::size_t kFrameCellsMax = std::size_t{1} << 22U;  // rows times fields

// False for the row layout of format 2.
bool isColumnar(BytesView packed);

// Replaces `out` with the records of a frame of either format; its views point into `packed`.
// kCorrupt: they do not decode.
Status decodeRecords(BytesView packed, RecordColumns& out);

// Encodes in two steps, so that raw bytes are copied once, into a buffer of the right size. One
// encoder serves many frames.
class ColumnEncoder {
public:
    // Returns the encoded size, a multiple of 8. REQUIRES: `rows` is not empty and within the
    // limits; both arguments live until write().
    std::size_t prepare(const RecordColumns& records, std::span<const std::uint32_t> rows);
    // The last 8 bytes are the stream time floor, kNoTime at first: no record's stream time is
    // earlier. The edge sets it when it orders the blocks.
    void write(char* to) const;
    // The raw bytes of each prepared row.
    std::span<const BytesView> raw() const { return {raw_.data(), rows_.size()}; }

private:
    struct CellRange;

    char* room(std::size_t bytes);
    void putVarint(std::uint64_t value);
    // Encodes cells_, whose range is given.
    void putCells(CellRange range, std::int64_t absent);
    // `cellAt` takes an index into rows_.
    template <class CellAt>
    CellRange putEach(std::int64_t absent, CellAt cellAt);
    template <class T>
    void put(const SparseColumn<T>& column, std::int64_t absent);
    void putRawLengths();
    void putTexts(const SparseColumn<BytesView>& column);

    const RecordColumns* records_ = nullptr;
    std::span<const std::uint32_t> rows_;
    // One for each of rows_.
    std::vector<BytesView> raw_;
    std::vector<std::uint64_t> cells_;  // less the absent value
    std::vector<char> columns_;
    std::size_t used_ = 0;  // of columns_
    std::size_t rawBytes_ = 0;
};

// All rows, as the records of one frame.
Bytes encodeRecords(const RecordColumns& records);

}  // namespace foreshard
