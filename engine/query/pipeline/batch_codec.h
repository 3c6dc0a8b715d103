#pragma once
// The columnar encoding of rows that travel between stages; FORMAT.md gives the bytes.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/failure.h"
#include "engine/query/pipeline/row_batch.h"

namespace foreshard::sql {

// Measures first, so that the rows are copied only once, into their final place.
class BatchEncoder {
public:
    // Returns the encoded size. The batch and `rows` must outlive write().
    std::size_t prepare(const RowBatch& batch, RowList rows);
    void write(char* to) const;
    // Calls visit(position, text, origin) for the texts that write() puts at `at` and later.
    template <class Visit>
    void forEachText(std::size_t at, Visit visit) const
    {
        at += head_.size();
        for (const Column& column : batch_->columns) {
            for (const std::uint32_t row : column.type.isText() ? rows_ : RowList()) {
                visit(at, column.texts[row], batch_->origins[row]);
                at += column.texts[row].size();
            }
        }
    }

private:
    template <class CellAt>
    void addCells(CellAt cellAt);
    template <class T>
    void addSparse(const SparseColumn<T>& column);

    const RowBatch* batch_ = nullptr;
    RowList rows_;
    Bytes head_;  // everything except the texts
    std::vector<std::int64_t> cells_;
};

Bytes encodeBatch(const RowBatch& batch);
// Takes one encoded batch from the front of `bytes` and appends its rows to `out`, whose texts then
// point into those bytes. kCorrupt, also if `out` has other column types.
Status decodeBatch(BytesView& bytes, RowBatch& out);

// A stage emits fewer rows for one frame, because OverflowQueue limits their size.
inline constexpr std::uint32_t kOutputRowsMax = 1U << 20U;
// The output of one frame is a batch, followed by its failures. `count` is the number of both.
// Appends them. kCorrupt.
Status decodeOutput(BytesView packed, std::uint32_t count, RowBatch& out, Failures& failures);
// Without the failures.
std::uint32_t rowsOfOutput(BytesView packed);

}  // namespace foreshard::sql
