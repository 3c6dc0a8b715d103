#pragma once
// Cuts a byte stream into records and finds their fields. Pure: bytes in, records out; it opens
// nothing and waits for nothing. `raw` of all records, in offset order, joins to the input byte for
// byte, and the records do not depend on how the input was cut into chunks.
//
// A csv quote that does not close as it should costs the line where it opened; the next one is read
// as a row of its own.
//
// A record over schema.recordBytesMax (its line end included) is cut at the limit, and so is the
// rest of its line: rejected pieces, kTooLong, or kUnclosedQuote for the first piece of a csv row
// whose quote never closes. LongRow first finds the end of such a row, and bounds its length.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"
#include "engine/connectors/format/csv/dialect.h"
#include "engine/connectors/format/long_row.h"
#include "engine/connectors/format/parsed_batch.h"
#include "engine/connectors/format/reader_pool.h"
#include "engine/connectors/format/record_format.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/common/model/rows/record.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <span>
#include <vector>

namespace foreshard {

// What stands in front of the position where a stream goes on.
enum class Before : std::uint8_t {
    kLineEnd,       // or nothing
    kLongLine,      // a piece of a line over the limit
    kFinishedLine,  // a last line without an end, which was taken as complete; more of it is
                    // rejected
    kOtherLines,  // whole lines of anybody: what the first ones look like says nothing of the rest
};

class RecordParser {
public:
    static constexpr std::size_t kNoLimit = std::numeric_limits<std::size_t>::max();

    // REQUIRES: recordBytesMax > 0.
    RecordParser(std::unique_ptr<RecordFormat> format, RecordFormatKind kind,
                 std::size_t recordBytesMax, Dialect dialect = {});

    // See SourceHelp::deferBytesMin.
    void deferFields(std::size_t blockBytesMin) { deferBytesMin_ = blockBytesMin; }
    // In place of the fastest one. Null: the row parser cuts and reads every row.
    void useScanner(const RowScanner* scanner) { scanner_ = scanner; }
    // A batch takes about so many bytes of input, and as many of text from lets. The rest stays
    // pending, and hasBacklog() says so: feed nothing new until it is false.
    void limitBatches(std::size_t bytesMax) { batchBytesMax_ = bytesMax; }
    bool hasBacklog() const { return backlog_; }
    LongRow& longRow() { return longRow_; }

    // Appends the records that `data` completes to `out`, until that holds `recordsMax`; what is
    // left stays pending for the next call. With `end`, what has no line end is a record too.
    // kInvalid: the source is no such text, or (csv) its header lacks a field, or a row exceeds
    // LongRow::kBytesMax; the parser is of no more use.
    Status feed(BytesView data, bool end, ParsedBatch& out, std::size_t recordsMax = kNoLimit);

    // The same for a buffer that begins with bytes fed before: its first `known`. It is taken over
    // as it lies when all pending bytes are among them.
    Status feedBehind(Bytes buffer, std::size_t known, bool end, ParsedBatch& out,
                      std::size_t recordsMax);

    // For rows whose ends are known, such as a broker's messages: `text` is those rows, joined.
    void feedRows(BytesView text, std::span<const RowCut> cuts, ParsedBatch& out)
    {
        rows_.read(out.pieces.emplace_back(out.arena.store(text)), cuts, position_, out);
    }

    // Takes all that is pending, though more may come: a row that lacks its end is kTornRow.
    Status flush(ParsedBatch& out);
    // Takes a pending row without a line end as complete, if `isLast` says so. More of its line is
    // kGrownLine. Leaves a header, and a row whose quote spans lines.
    Status finishLine(ParsedBatch& out, const std::function<bool()>& isLast);
    // What is pending may be a whole record, which only the beginning of the next one would prove.
    bool awaitsNextRecord() const
    {
        return !dialect_.recordStart.empty() && pending().ends_with('\n');
    }

    bool arrayIsOpen() const { return arrayOpen_; }

    // Goes on at `position` of a stream. `headerLine` is that stream's first record when
    // needsHeader() and position.byte > 0 (it is not emitted again), else empty. REQUIRES: nothing
    // fed yet.
    Status resumeAt(const SourcePosition& position, BytesView headerLine, Before before);
    bool needsHeader() const { return rows_.format().hasHeader(); }
    // See RecordFormat.
    std::vector<std::string> missingColumns() const { return rows_.format().missingColumns(); }
    // Length of the first record of a stream that begins with `start`, with the comments before it;
    // 0 when it ends later, or is over the limit.
    std::size_t headerLength(BytesView start) const;

    // Behind the last record emitted.
    const SourcePosition& position() const { return position_; }
    // Line of the pending row whose quoted field has not ended with its line; 0: there is none.
    std::uint64_t openRowLine() const;
    // Fed but not yet in a record.
    BytesView pending() const { return BytesView(pending_).substr(begin_); }
    std::size_t pendingBytes() const { return pending_.size() - begin_; }

private:
    Status takeHead(bool end, ParsedBatch& out, std::size_t recordsMax);
    Status take(bool end, ParsedBatch& out, std::size_t recordsMax, std::size_t cutsMax);
    // Adds up to `rowsMax` rows of `pending` to the block by the vector scan.
    void scanRows(BytesView pending, std::size_t rowsMax, RowBlock& block);
    BytesView handOver(std::size_t used, ByteArena& arena);
    RowCut nextCut(BytesView pending, bool end);
    bool isComment(BytesView text, bool beforeHeader) const;
    std::size_t commentsLength(BytesView start) const;
    RowCut grownLine(BytesView window, bool end);
    Status readHeader(RowBlock block, ParsedBatch& out);
    void readRows(RowBlock block, ParsedBatch& out);

    RowReader rows_;
    RecordFormatKind kind_;
    std::size_t recordBytesMax_;
    Dialect dialect_;
    bool flushing_ = false;
    bool arrayOpen_ = false;  // json: it was seen to begin, and not to end
    bool headerPending_;
    bool headChecked_ = false;
    bool insideLongLine_ = false;
    bool behindFinishedLine_ = false;
    SourcePosition position_;
    Bytes pending_;
    std::size_t begin_ = 0;  // of the first pending byte
    ScanState scan_;         // of the first pending record
    const RowScanner* scanner_ = &rowScanners().front();
    std::size_t deferBytesMin_ = kNoLimit;
    ReaderPool readers_;
    LongRow longRow_;
    std::size_t batchBytesMax_ = kNoLimit;
    bool backlog_ = false;
};

// `source`: which of several. kInvalid: a field, pattern or limit that makes no sense for the
// format.
Result<std::unique_ptr<RecordParser>> makeParser(const StreamSchema& schema,
                                                 RecordFormatKind format, std::size_t source = 0);

}  // namespace foreshard
