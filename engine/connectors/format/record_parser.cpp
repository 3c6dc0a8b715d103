#include "engine/connectors/format/record_parser.h"

#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/let_budget.h"
#include "engine/connectors/format/text_check.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kNone = BytesView::npos;
constexpr std::size_t kBlockBytesMax = std::size_t{1} << 30U;  // positions have 32 bits
constexpr std::size_t kBatchSlackBytes = 64U << 10U;  // so that an ordinary read is one batch
constexpr std::size_t kUnsplitLetBytesMax = 256U << 20U;

Result<std::unique_ptr<RecordFormat>> makeFormat(const StreamSchema& schema, RecordFormatKind kind,
                                                 std::size_t source)
{
    switch (kind) {
        case RecordFormatKind::kCsv:
            return makeCsvFormat(schema, source);
        case RecordFormatKind::kJsonl:
            return makeJsonlFormat(schema, source);
        case RecordFormatKind::kJson:
            return makeJsonFormat(schema, source);
        case RecordFormatKind::kLines:
            break;
    }
    return makeLinesFormat(schema, source);
}

Error itemTooLong(std::uint64_t byte)
{
    return {Errc::kInvalid, "the JSON item at byte " + std::to_string(byte)
        + " is longer than --record-max: a brace is missing, or the records are nested in one "
          "object: correct it, raise the limit, or pipe jq -c '.NAME[]' FILE into jsonl:-"};
}

Error endlessRow(std::uint64_t line)
{
    return {Errc::kInvalid, "line " + std::to_string(line) + " is longer than "
        + std::to_string(LongRow::kBytesMax >> 20U)
        + " MiB, the limit for a rejected row: the source is damaged or has no line feeds: "
          "remove or split that line, and run again"};
}

Error tooMuchLetText()
{
    return {Errc::kInvalid, "--let makes more than " + std::to_string(kUnsplitLetBytesMax >> 20U)
        + " MiB of text from one batch of rows: this batch cannot be split: shorten the text "
          "with substr(), or read the source into another --data"};
}

bool leavesArrayOpen(BytesView block, bool wasOpen)
{
    block = withoutByteOrderMark(block);
    const std::size_t first = block.find_first_not_of(" \t\r\n");
    if (first == kNone) return wasOpen;
    const char last = block[block.find_last_not_of(" \t\r\n")];
    return (wasOpen || block[first] == '[' || last == ',') && last != ']';
}

}  // namespace

RecordParser::RecordParser(std::unique_ptr<RecordFormat> format, RecordFormatKind kind,
                           std::size_t recordBytesMax, Dialect dialect)
    : rows_(std::move(format)),
      kind_(kind),
      recordBytesMax_(recordBytesMax),
      dialect_(std::move(dialect)),
      headerPending_(rows_.format().hasHeader())
{
    FS_CHECK(recordBytesMax_ > 0);
}

Status RecordParser::feed(BytesView data, bool end, ParsedBatch& out, std::size_t recordsMax)
{
    if (begin_ > pending_.size() / 2) pending_.erase(0, std::exchange(begin_, 0));
    pending_.append(data);
    return takeHead(end, out, recordsMax);
}

Status RecordParser::feedBehind(Bytes buffer, std::size_t known, bool end, ParsedBatch& out,
                                std::size_t recordsMax)
{
    if (known < pendingBytes()) return feed(BytesView(buffer).substr(known), end, out, recordsMax);
    begin_ = known - pendingBytes();
    pending_ = std::move(buffer);
    return takeHead(end, out, recordsMax);
}

Status RecordParser::flush(ParsedBatch& out)
{
    flushing_ = true;
    Status status = takeHead(true, out, kNoLimit);
    flushing_ = insideLongLine_ = false;
    return status;
}

Status RecordParser::finishLine(ParsedBatch& out, const std::function<bool()>& isLast)
{
    const BytesView text = pending();
    if (text.empty() || text.ends_with('\n') || kind_ == RecordFormatKind::kJson) return {};
    const bool isHeader = headerPending_ && dialect_.header && !text.contains('\n');
    if (isHeader || insideLongLine_ || longRow_.isWaiting() || openRowLine() != 0 || !isLast())
        return {};
    FS_TRY_STATUS(takeHead(true, out, kNoLimit));
    behindFinishedLine_ = pendingBytes() == 0;
    return {};
}

Status RecordParser::takeHead(bool end, ParsedBatch& out, std::size_t recordsMax)
{
    // Only the start of a source is checked: an earlier run has checked it for what follows.
    if (!headChecked_) {
        if (!end && !headIsEnough(pending())) return {};
        headChecked_ = true;
        FS_TRY_STATUS(checkText(pending(), kind_));
    }
    // The header is taken first and alone: its columns decide where the rows behind it end.
    while (headerPending_) {
        const std::size_t before = out.records.size();
        FS_TRY_STATUS(take(end, out, recordsMax, 1));
        if (out.records.size() == before) return {};
    }
    return take(end, out, recordsMax, kNoLimit);
}

Status RecordParser::take(bool end, ParsedBatch& out, std::size_t recordsMax, std::size_t cutsMax)
{
    // Cut first, so that the bytes of all records move into the batch in one piece.
    RowBlock block;
    const BytesView pending = BytesView(pending_).substr(begin_);
    const std::size_t rowsMax =
        std::min(cutsMax, recordsMax - std::min(recordsMax, out.records.size()));
    const bool splits = batchBytesMax_ < kBlockBytesMax && !flushing_;
    const std::size_t bytesMax =
        splits ? batchBytesMax_ + recordBytesMax_ + kBatchSlackBytes : kBlockBytesMax;
    std::size_t used = 0;
    while (used < std::min(pending.size(), bytesMax) && block.rows.rows() < rowsMax) {
        scanRows(pending.substr(0, bytesMax), rowsMax - block.rows.rows(), block);
        if (block.rows.endOf(block.rows.rows()) > used) scan_ = {};
        used = block.rows.endOf(block.rows.rows());
        if (used == pending.size() || block.rows.rows() == rowsMax) break;
        RowCut cut = nextCut(pending.substr(used), end);
        if (used == 0 && longRow_.isEndless()) return endlessRow(position_.line + 1);
        if (cut.length == 0) break;
        if (cut.reason == kOtherHeader) {
            if (used > 0) break;
            return Error{Errc::kInvalid, "line " + std::to_string(position_.line + 1)
                + " repeats the header in a different order: the following fields would be "
                  "mixed up: pass such files separately, as a folder or a pattern"};
        }
        if (kind_ == RecordFormatKind::kJson) {
            // There is no line end from which reading could go on safely.
            if (isFault(cut.reason)) return itemTooLong(position_.byte + used);
        } else if (flushing_ && cut.reason == RejectReason::kNone
                   && pending[used + cut.length - 1] != '\n') {
            cut.reason = RejectReason::kTornRow;
        }
        cut.oneLine = cut.oneLine && scanner_ != nullptr;
        block.add(cut);
        for (used += cut.length; longRow_.spansLines(); used += cut.length) {
            cut = longRow_.nextPiece(pending.substr(used, recordBytesMax_), false);
            longRow_.advance(cut.length);
            block.add(cut);
        }
    }
    backlog_ = used >= bytesMax && used < pending.size();
    const std::size_t letBytesMax = splits ? batchBytesMax_ : kUnsplitLetBytesMax;
    if (!headerPending_
        && fitToLetBudget(rows_.format(), pending, block, out.letBytes, letBytesMax)) {
        if (!splits) return tooMuchLetText();
        used = block.rows.endOf(block.rows.rows());
        scan_ = {};
        longRow_ = {};
        insideLongLine_ = false;
        backlog_ = true;
    }
    if (used == 0) return {};
    block.text = handOver(used, out.arena);
    out.pieces.push_back(block.text);
    if (kind_ == RecordFormatKind::kJson) arrayOpen_ = leavesArrayOpen(block.text, arrayOpen_);
    if (headerPending_) {
        const RejectReason reason = block.slowCuts.front().cut.reason;
        if (reason != RejectReason::kComment && reason != RejectReason::kTornRow)
            return readHeader(std::move(block), out);
    }
    readRows(std::move(block), out);
    return {};
}

void RecordParser::scanRows(BytesView pending, std::size_t rowsMax, RowBlock& block)
{
    // A row that arrives in pieces is scanned again from its start, as long as that is cheap.
    constexpr std::size_t kRescanBytesMax = 4096;
    const bool atRowStart = scan_.at <= kRescanBytesMax && !insideLongLine_ && !behindFinishedLine_;
    if (scanner_ == nullptr || headerPending_ || !atRowStart || longRow_.isWaiting()) return;
    const RecordFormat& format = rows_.format();
    const std::optional<RowSyntax> syntax = format.rowSyntax();
    if (!syntax) return;
    // Rows after one that fails the checks are scanned again. Short steps at first bound that work.
    RowBorders& rows = block.rows;
    const bool comments = !dialect_.comment.empty();
    const std::size_t bytesMax = recordBytesMax_;
    const std::size_t headerBytes = format.headerBytesMax();
    for (std::size_t step = 4; rowsMax > 0; step *= 2) {
        const std::size_t first = rows.rows();
        const std::size_t wanted = std::min(step, rowsMax);
        scanner_->scan(pending, *syntax, wanted, rows);
        const std::uint32_t* const borders = rows.borders.data();
        const std::uint32_t* const rowEnds = rows.rowEnds.data();
        for (std::size_t row = first, end = rows.rows(), at = rows.endOf(first); row < end; ++row) {
            const BytesView text(pending.data() + at, borders[rowEnds[row] - 1] + 1 - at);
            at += text.size();
            if (text.size() > bytesMax || (text.size() <= headerBytes && format.mayBeHeader(text))
                || (comments && isComment(text, false)))
                return rows.truncate(row);
        }
        if (rows.rows() - first < wanted) return;
        rowsMax -= wanted;
    }
}

// The first `used` pending bytes go into the arena: copied, or, when little else is pending, with
// the buffer that they lie in.
BytesView RecordParser::handOver(std::size_t used, ByteArena& arena)
{
    const std::size_t left = pendingBytes() - used;
    if (used < ByteArena::kAdoptedMin || left + begin_ > used / 4) {
        const BytesView block = arena.store(BytesView(pending_).substr(begin_, used));
        begin_ += used;
        return block;
    }
    Bytes rest = pending_.substr(begin_ + used);
    const BytesView all = arena.adopt(std::exchange(pending_, std::move(rest)));
    return all.substr(std::exchange(begin_, 0), used);
}

RowCut RecordParser::nextCut(BytesView pending, bool end)
{
    const BytesView window = pending.substr(0, recordBytesMax_);
    if (behindFinishedLine_) return grownLine(window, end);
    const bool wasLong = insideLongLine_;
    const bool over = pending.size() > recordBytesMax_;
    const Beyond beyond = over ? Beyond::kMore : end ? Beyond::kNothing : Beyond::kUnknown;
    const bool comment = !wasLong && !dialect_.comment.empty() && isComment(window, headerPending_);
    if (headerPending_ && !wasLong && !comment) {
        if (const auto length = rows_.format().headerEnd(window, beyond)) {
            scan_ = {};
            return {*length};
        }
    }
    const RowEnd found = wasLong || comment ? findLineEnd(window, scan_)
                                            : rows_.format().findEnd(window, scan_, beyond);
    const bool isLong = (over || (wasLong && window.size() == recordBytesMax_))
                        && (found.length == kNone || found.reason == RejectReason::kUnclosedQuote);
    if (isLong && !headerPending_ && kind_ != RecordFormatKind::kJson) {
        const bool quotes = kind_ == RecordFormatKind::kCsv && !wasLong && !comment;
        if (!longRow_.findEnd(pending, end, quotes ? &rows_.format() : nullptr, recordBytesMax_))
            return {};
    }
    const RejectReason unfinished =
        scan_.quoted ? RejectReason::kUnclosedQuote : RejectReason::kNone;
    RowCut cut{0, wasLong ? RejectReason::kTooLong : found.reason, !wasLong, false};
    if (longRow_.spansLines()) {
        cut = longRow_.nextPiece(window, true);
    } else if (found.length != kNone) {
        cut.length = found.length;
        insideLongLine_ = false;
    } else if (wasLong ? window.size() == recordBytesMax_ : over) {
        cut.length = recordBytesMax_;
        if (!wasLong) cut.reason = scan_.quoted ? unfinished : RejectReason::kTooLong;
        insideLongLine_ = window.back() != '\n';
    } else if (end) {
        cut.length = window.size();
        if (!wasLong) cut.reason = unfinished;
    }
    if (comment && cut.reason == RejectReason::kNone) cut.reason = RejectReason::kComment;
    const bool lines = scan_.lines || dialect_.escape || !dialect_.recordStart.empty()
                       || kind_ == RecordFormatKind::kJson;
    cut.oneLine = found.length != kNone && cut.reason == RejectReason::kNone && !lines;
    if (cut.length == 0) return cut;
    scan_ = {};
    longRow_.advance(cut.length);
    return cut;
}

bool RecordParser::isComment(BytesView text, bool beforeHeader) const
{
    if (dialect_.comment.empty()) return false;
    text = withoutByteOrderMark(text);
    return text.starts_with(dialect_.comment)
           || (beforeHeader && (text.starts_with('\n') || text.starts_with("\r\n")));
}

std::size_t RecordParser::commentsLength(BytesView start) const
{
    std::size_t length = 0;
    while (isComment(start.substr(length), true))
        length = std::min(start.find('\n', length), start.size() - 1) + 1;
    return length;
}

RowCut RecordParser::grownLine(BytesView window, bool end)
{
    const std::size_t lineFeed = window.find('\n');
    const bool over = window.size() == recordBytesMax_;
    if (lineFeed == kNone && !over && !end) return {};
    RowCut cut{lineFeed == kNone ? window.size() : lineFeed + 1, RejectReason::kGrownLine, true,
               false};
    const BytesView line = window.substr(0, cut.length);
    // Only the line end of the finished line came, so no data is rejected.
    if (line == "\n" || line == "\r\n") cut.reason = RejectReason::kBlankLine;
    behindFinishedLine_ = false;
    insideLongLine_ = over && line.back() != '\n';
    return cut;
}

Status RecordParser::readHeader(RowBlock block, ParsedBatch& out)
{
    const BytesView raw = block.text;
    const RowCut cut = block.slowCuts.front().cut;
    if (cut.reason == RejectReason::kTooLong)
        return Error{Errc::kInvalid,
                     "csv header cannot be read: the first line is longer than the record "
                     "limit: check that the source is csv, or raise the limit"};
    // It also explains a header with bad quotes.
    FS_TRY_STATUS(rows_.format().readHeader(raw));
    headerPending_ = false;
    readers_.clear();
    if (!dialect_.header) {
        readRows(std::move(block), out);
        return {};
    }
    RecordView record;
    record.offset = position_.nextOffset;
    record.kind = RecordKind::kHeader;
    record.reason = cut.reason;
    record.raw = raw;
    out.records.append(record);
    out.lines.push_back(position_.line + 1);
    pass(position_, raw, cut);
    return {};
}

void RecordParser::readRows(RowBlock block, ParsedBatch& out)
{
    appendRows(block, rows_.format().fields(), position_, out);
    if (block.text.size() < deferBytesMin_) return rows_.readFields(block, out);
    out.deferred.emplace_back(
        [reader = readers_.lend(rows_), rows = std::make_shared<RowBlock>(std::move(block))](
            ParsedBatch& batch) { reader->readFields(*rows, batch); });
}

Status RecordParser::resumeAt(const SourcePosition& position, BytesView headerLine, Before before)
{
    FS_CHECK(pending_.empty());
    readers_.clear();  // they may know another header
    position_ = position;
    insideLongLine_ = before == Before::kLongLine;
    behindFinishedLine_ = before == Before::kFinishedLine && kind_ != RecordFormatKind::kJson;
    headChecked_ = position.byte > 0 || before == Before::kOtherLines;
    headerLine.remove_prefix(commentsLength(headerLine));
    headerPending_ = needsHeader() && headerLine.empty();
    if (needsHeader() && !headerPending_) return rows_.format().readHeader(headerLine);
    return {};
}

std::size_t RecordParser::headerLength(BytesView start) const
{
    const std::size_t comments = commentsLength(start);
    const BytesView window = start.substr(comments, recordBytesMax_);
    if (const auto length = rows_.format().headerEnd(window, Beyond::kUnknown))
        return *length == 0 ? 0 : comments + *length;
    ScanState state;
    const RowEnd end = rows_.format().findEnd(window, state, Beyond::kUnknown);
    return end.length == kNone ? 0 : comments + end.length;
}

std::uint64_t RecordParser::openRowLine() const
{
    if (!scan_.quoted || insideLongLine_) return 0;
    const BytesView pending = BytesView(pending_).substr(begin_, recordBytesMax_);
    return pending.find('\n', scan_.opened) == kNone ? 0 : position_.line + 1;
}

Result<std::unique_ptr<RecordParser>> makeParser(const StreamSchema& schema,
                                                 RecordFormatKind format, std::size_t source)
{
    if (schema.recordBytesMax == 0)
        return Error{Errc::kInvalid, "the record limit is 0: no record fits: use at least 1 byte"};
    FS_TRY(Dialect dialect, dialectOf(schema, source));
    FS_TRY_STATUS(checkDialect(dialect, format));
    FS_TRY(auto made, makeFormat(schema, format, source));
    return std::make_unique<RecordParser>(std::move(made), format,
                                          static_cast<std::size_t>(schema.recordBytesMax),
                                          std::move(dialect));
}

}  // namespace foreshard
