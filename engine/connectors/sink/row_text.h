#pragma once
// The rows of a sink file as text: written from packed outputs, and read back to find out what a
// file holds. Every row ends with the CRC-32C of what is before it, so that a torn write or a hole
// in it is seen. The plain formats have only the columns. FORMAT.md shows all forms. Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"
#include "engine/common/model/rows/output.h"

#include <cstddef>
#include <cstdint>
#include <optional>

namespace foreshard {

// What happens to CSV cells that a spreadsheet would run as formulas.
enum class Formulas : std::uint8_t {
    kEscaped,
    kRaw
};

// "shard,n,i,of,..." and the columns (one a line, as in OutputBatch) for csv, nothing for jsonl.
Bytes sinkHeader(SinkFormat format, BytesView columns, Formulas formulas = Formulas::kEscaped);
// The header that `text` begins with, in either form, since the option can change.
std::optional<Bytes> sinkHeaderIn(BytesView text, SinkFormat format, BytesView columns);
// What a file of a plain format with these columns begins with.
Bytes plainFileStart(SinkFormat format, BytesView columns, Formulas formulas);
// Whether a csv line is the header of some sink file.
bool isSinkHeader(BytesView line);

// All rows of a batch. kCorrupt: its packed rows cannot be read, do not fit its columns, or are not
// batch.rows many.
Result<Bytes> rowsText(SinkFormat format, const OutputBatch& batch,
                       Formulas formulas = Formulas::kEscaped);

// One row read back.
struct SinkRow {
    ShardId shard;
    FrameNo n = 0;
    std::uint32_t i = 0;    // 1, 2 ... `of`
    std::uint32_t of = 0;   // rows of this frame
    std::size_t bytes = 0;  // of the row, line end included
};

// The row at the front of `text`. kGap: the text ends before the row does. kCorrupt: it is no row.
// REQUIRES: the format is not plain.
Result<SinkRow> readRow(SinkFormat format, BytesView text);

}  // namespace foreshard
