#pragma once
// RowReader finds the fields of rows that RecordParser has cut out of a stream. Several may read
// parts of one block at the same time, each on its own thread. Pure.
#include "engine/base/bytes.h"
#include "engine/model/record.h"
#include "engine/source/parsed_batch.h"
#include "engine/source/record_format.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>

namespace foreshard {

struct RowCut {
    std::size_t length = 0;
    RejectReason reason = RejectReason::kNone;  // why these bytes are no record
    bool rowStart = true;                       // false: a further piece of a long line
    bool oneLine = false;                       // it certainly lies on one line
};

std::uint64_t lineFeeds(BytesView raw);
bool endsInsideLongLine(const RecordView& record);

// Moves `position` behind the row `raw`.
void pass(SourcePosition& position, BytesView raw, const RowCut& cut);

// Leaves the record its offset and its text.
void reject(RecordView& record, RejectReason reason);
// `rowStart`: see RowCut.
void countRejected(const RecordView& record, bool rowStart, ParsedBatch& out);

class RowReader {
public:
    explicit RowReader(std::unique_ptr<RecordFormat> format) : format_(std::move(format)) {}

    const RecordFormat& format() const { return *format_; }
    RecordFormat& format() { return *format_; }

    // `block` is the rows of `cuts`, joined, and begins at `position`, which moves behind it. Fills
    // one of `records` and of `lines` for each; what is counted, and bytes that are not in the
    // block, go to `out`. REQUIRES: `block` outlives the records, and all are as many.
    void read(BytesView block, std::span<const RowCut> cuts, SourcePosition& position,
              std::span<RecordView> records, std::span<std::uint64_t> lines, ParsedBatch& out);

private:
    void parseFields(RecordView& record, ParsedBatch& out);

    std::unique_ptr<RecordFormat> format_;
    bool plain_ = false;  // the block is ASCII without a NUL
};

}  // namespace foreshard
