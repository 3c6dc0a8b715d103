#pragma once
// RowBatch is a changelog of typed rows, stored by column. Texts are views into bytes that the
// holder of the batch keeps alive.
#include "engine/common/model/job/event_time.h"
#include "engine/common/model/rows/sparse_column.h"
#include "engine/common/model/rows/text_column.h"
#include "engine/query/pipeline/data_type.h"

#include <span>

namespace foreshard::sql {

// Row numbers within a batch.
using RowList = std::span<const std::uint32_t>;

// Uses `texts` if type.isText(), and otherwise `cells`.
struct Column {
    DataType type;
    std::vector<std::int64_t> cells = {};
    TextColumn texts = {};  // an empty text is kZeroLengthText

    bool isNullAt(std::size_t row) const
    {
        return type.isText() ? isNull(texts[row]) : cells[row] == kNullCell;
    }
    std::int64_t millisAt(std::size_t row) const { return millisOfCell(cells[row], type); }
    // NULL equals NULL.
    bool isEqualAt(std::size_t a, std::size_t b) const
    {
        return type.isText() ? texts[a] == texts[b] && isNullAt(a) == isNullAt(b)
                             : cells[a] == cells[b];
    }
    void appendNull() { type.isText() ? texts.push_back(kNullText) : cells.push_back(kNullCell); }
    void append(const Column& from, std::size_t row)
    {
        type.isText() ? texts.push_back(from.texts[row]) : cells.push_back(from.cells[row]);
    }
    void append(const Column& from, RowList rows);
};

struct RowBatch {
    RowBatch() = default;
    explicit RowBatch(const Fields& fields);

    std::size_t size() const { return origins.size(); }
    // Completes a row whose cells were appended to the columns.
    void endRow(bool retraction, std::uint64_t origin, std::uint32_t slot)
    {
        retracts.set(size(), retraction ? 1 : 0);
        slots.set(size(), slot);
        origins.push_back(origin);
    }
    // Keeps the types and the memory.
    void clear();
    // These two copy views, not bytes. append() requires the same column types.
    void append(const RowBatch& from, RowList rows);
    RowBatch select(RowList rows) const;
    // As endRow() for each of these rows of `from`.
    void endRows(const RowBatch& from, RowList rows);

    std::vector<Column> columns;
    std::vector<std::uint64_t> origins;   // offset of the source record that caused the row
    SparseColumn<std::uint8_t> retracts;  // 1: the row withdraws an equal, earlier one
    SparseColumn<std::uint32_t> slots;    // of the row's key in its stage
    // Of rows from a source. In a frame: the stream time at the row's record. For an operator:
    // the input's watermark there.
    SparseColumn<std::int64_t> watermarks{kNoTime};
};

// The input of a StageInput with isSeed.
inline RowBatch seedRow(std::uint64_t origin)
{
    RowBatch batch;
    batch.origins.push_back(origin);
    return batch;
}

// 0, 1, ... count - 1.
std::vector<std::uint32_t> allRows(std::size_t count);
ColumnList allColumns(std::size_t count);

}  // namespace foreshard::sql
