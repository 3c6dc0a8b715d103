#pragma once
// RowReader reads the fields of rows that were cut out of a stream: by column where the format
// can, and the remaining rows one at a time. For one thread at a time. Pure.
#include "engine/common/base/bytes.h"
#include "engine/connectors/format/parsed_batch.h"
#include "engine/connectors/format/record_format.h"
#include "engine/connectors/format/row_block.h"
#include "engine/common/model/rows/record.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>

namespace foreshard {

std::uint64_t lineFeeds(BytesView raw);
bool endsInsideLongLine(const RecordView& record);

// Moves `position` behind the row `raw`.
void pass(SourcePosition& position, BytesView raw, const RowCut& cut);

// Leaves the record its offset and its text, and a filtered one its time.
void reject(RecordView& record, RejectReason reason);
// `rowStart`: see RowCut.
void countRejected(const RecordView& record, bool rowStart, ParsedBatch& out);

// Appends the block's rows to `out` without their fields, sets block.firstRecord, and moves
// `position` past them. REQUIRES: block.text outlives the records.
void appendRows(RowBlock& block, FieldCounts fields, SourcePosition& position, ParsedBatch& out);

class RowReader {
public:
    explicit RowReader(std::unique_ptr<RecordFormat> format) : format_(std::move(format)) {}

    const RecordFormat& format() const { return *format_; }
    RecordFormat& format() { return *format_; }

    // Fills in the records that appendRows() has added for the block, and counts them.
    void readFields(const RowBlock& block, ParsedBatch& out);
    // Both steps, for rows whose ends are known: `text` is the rows of `cuts`, joined.
    void read(BytesView text, std::span<const RowCut> cuts, SourcePosition& position,
              ParsedBatch& out);
    // Fills in one record from its raw bytes, and counts it.
    void readSlowRow(std::size_t row, bool rowStart, ParsedBatch& out);

private:
    void choosePaths(const RowBlock& block, const RecordColumns& records);
    void parseFields(RecordView& record, ParsedBatch& out);

    std::unique_ptr<RecordFormat> format_;
    std::vector<RowPath> paths_;  // of the block's rows
    bool plain_ = false;          // the block is valid UTF-8 without a NUL
};

}  // namespace foreshard
