#include "engine/connectors/format/row_reader.h"

#include "engine/connectors/format/utf8.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kTypeBytesMax = 255;  // see RecordView
constexpr std::size_t kRunRows = 512;

bool isCleanText(BytesView text) { return text.find('\0') == BytesView::npos && isUtf8(text); }

// Whether the scan has cut the same rows, and all of them are plain rows.
bool agrees(const RowBlock& scanned, std::span<const RowCut> cuts, const RecordFormat& format)
{
    if (scanned.rows.rows() != cuts.size()) return false;
    for (std::size_t row = 0, at = 0; row < cuts.size(); at += cuts[row++].length) {
        if (scanned.rows.endOf(row + 1) != at + cuts[row].length
            || cuts[row].reason != RejectReason::kNone
            || format.mayBeHeader(scanned.text.substr(at, cuts[row].length)))
            return false;
    }
    return true;
}

// Returns how many. Without a branch, because a filter's decisions are hard to predict.
std::uint64_t markFiltered(std::span<const RowPath> paths, RecordKind* kinds, RejectReason* reasons)
{
    std::uint64_t filtered = 0;
    for (std::size_t row = 0; row < paths.size(); ++row) {
        const std::size_t dropped = paths[row] == RowPath::kFiltered ? 1 : 0;
        kinds[row] = std::array{kinds[row], RecordKind::kRejected}[dropped];
        reasons[row] = std::array{reasons[row], RejectReason::kFiltered}[dropped];
        filtered += dropped;
    }
    return filtered;
}

}  // namespace

std::uint64_t lineFeeds(BytesView raw)
{
    std::uint64_t count = 0;
    for (std::size_t at = raw.find('\n'); at != BytesView::npos; at = raw.find('\n', at + 1))
        ++count;
    return count;
}

bool endsInsideLongLine(const RecordView& record)
{
    const bool cut =
        record.reason == RejectReason::kTooLong || record.reason == RejectReason::kUnclosedQuote;
    return cut && !record.raw.ends_with('\n');
}

void countRejected(const RecordView& record, bool rowStart, ParsedBatch& out)
{
    if (isEmpty(record.reason)) ++out.blankLines;
    if (record.reason == RejectReason::kFiltered) ++out.filtered;
    if (!isFault(record.reason) || !rowStart) return;
    ++out.rejected;
    ++out.byReason[static_cast<std::size_t>(record.reason)];
    out.rejectedLines += lineFeeds(record.raw) + (record.raw.back() == '\n' ? 0 : 1);
}

void reject(RecordView& record, RejectReason reason)
{
    const RecordView row = std::exchange(record, {});
    record.offset = row.offset;
    record.kind = RecordKind::kRejected;
    record.reason = reason;
    record.raw = row.raw;
    if (reason != RejectReason::kFiltered) return;
    record.eventTimeMs = row.eventTimeMs;
    record.streamTimeMs = row.streamTimeMs;
    record.repeatsAfterMs = row.repeatsAfterMs;
}

void pass(SourcePosition& position, BytesView raw, const RowCut& cut)
{
    position.byte += raw.size();
    position.line += cut.oneLine ? (raw.back() == '\n' ? 1 : 0) : lineFeeds(raw);
    ++position.nextOffset;
}

void appendRows(RowBlock& block, FieldCounts fields, SourcePosition& position, ParsedBatch& out)
{
    RecordColumns& records = out.records;
    const std::size_t first = block.firstRecord = records.size();
    const std::size_t rows = block.rows.rows();
    if (first == 0) records.firstOffset = position.nextOffset;
    records.setFields(fields);
    records.raw.resize(first + rows);
    out.lines.resize(first + rows);

    BytesView* const raw = records.raw.data() + first;
    std::uint64_t* const lines = out.lines.data() + first;
    const std::uint32_t* const borders = block.rows.borders.data();
    const std::uint32_t* const rowEnds = block.rows.rowEnds.data();
    const char* begin = block.text.data();
    std::uint64_t line = position.line;
    auto slow = block.slowCuts.begin();
    for (std::size_t row = 0; row < rows; ++row) {
        const char* const end = block.text.data() + borders[rowEnds[row] - 1] + 1;
        raw[row] = BytesView(std::exchange(begin, end), end);
        lines[row] = ++line;
        if (slow == block.slowCuts.end() || slow->row != row) continue;
        line += lineFeeds(raw[row]) - 1;
        if (slow->cut.reason != RejectReason::kNone) {
            records.kinds.set(first + row, RecordKind::kRejected);
            records.reasons.set(first + row, slow->cut.reason);
        }
        ++slow;
    }
    position.byte += block.text.size();
    position.line = line;
    position.nextOffset += rows;
}

void RowReader::read(BytesView text, std::span<const RowCut> cuts, SourcePosition& position,
                     ParsedBatch& out)
{
    RowBlock block;
    block.text = text;
    if (const std::optional<RowSyntax> syntax = format_->rowSyntax())
        rowScanners().front().scan(text, *syntax, cuts.size(), block.rows);
    if (!agrees(block, cuts, *format_)) {
        block.rows.truncate(0);
        for (const RowCut& cut : cuts)
            block.add(cut);
    }
    appendRows(block, format_->fields(), position, out);
    readFields(block, out);
}

void RowReader::choosePaths(const RowBlock& block, const RecordColumns& records)
{
    paths_.assign(block.rows.rows(), RowPath::kFast);
    const BytesView* const raw = records.raw.data() + block.firstRecord;
    plain_ = block.rows.plainAscii;
    for (const auto& [row, cut] : block.slowCuts) {
        if (cut.reason != RejectReason::kNone || !cut.oneLine) paths_[row] = RowPath::kSlow;
        plain_ = plain_ && isPlainAscii(raw[row]);
    }
    // Scanned rows end with a line feed. A row that was cut elsewhere may end inside a character.
    if (!plain_ && block.slowCuts.empty()) plain_ = isCleanText(block.text);
    for (std::size_t row = 0; !plain_ && row < paths_.size(); ++row)
        if (!isCleanText(raw[row])) paths_[row] = RowPath::kSlow;
}

void RowReader::readFields(const RowBlock& block, ParsedBatch& out)
{
    RecordColumns& records = out.records;
    choosePaths(block, records);
    for (std::size_t row = 0; row < paths_.size(); row += kRunRows) {
        const std::size_t rows = std::min(kRunRows, paths_.size() - row);
        format_->parseColumns({block, row, std::span(paths_).subspan(row, rows)}, out);
    }

    const std::size_t first = block.firstRecord;
    const BytesView paths(reinterpret_cast<const char*>(paths_.data()), paths_.size());
    if (paths.find(static_cast<char>(RowPath::kFiltered)) != BytesView::npos) {
        RecordKind* const kinds = records.kinds.materialize(first + paths_.size()) + first;
        RejectReason* const reasons = records.reasons.materialize(first + paths_.size()) + first;
        out.filtered += markFiltered(paths_, kinds, reasons);
    }
    auto slow = block.slowCuts.begin();
    constexpr auto kSlow = static_cast<char>(RowPath::kSlow);
    for (auto row = paths.find(kSlow); row != BytesView::npos; row = paths.find(kSlow, row + 1)) {
        while (slow != block.slowCuts.end() && slow->row < row)
            ++slow;
        const bool piece = slow != block.slowCuts.end() && slow->row == row && !slow->cut.rowStart;
        readSlowRow(first + row, !piece, out);
    }
    out.absentField = format_->absentField();
}

void RowReader::readSlowRow(std::size_t row, bool rowStart, ParsedBatch& out)
{
    RecordView record;
    record.raw = out.records.raw[row];
    record.reason = out.records.reasons[row];
    if (record.reason == RejectReason::kNone) parseFields(record, out);
    if (record.reason != RejectReason::kNone) {
        reject(record, record.reason);
        countRejected(record, rowStart, out);
    }
    out.records.setParsed(row, record);
    if (record.repeatsAfterMs != 0) out.repeated.times[row] = record.repeatsAfterMs;
    ++out.slowRows;
}

void RowReader::parseFields(RecordView& record, ParsedBatch& out)
{
    const std::uint64_t timesBefore = out.timesUnreadable;
    const bool holdsNul =
        !plain_ && std::memchr(record.raw.data(), 0, record.raw.size()) != nullptr;
    record.reason = holdsNul ? RejectReason::kNulByte : format_->parse(record.raw, record, out);
    if (record.reason != RejectReason::kNone) {
        out.timesUnreadable = timesBefore;
        return;
    }
    record.type = record.type.substr(0, kTypeBytesMax);
    // The key is checked by itself: a pattern's group may cut a character in two.
    if (!isUtf8(record.key)) {
        record.reason = RejectReason::kKeyNotUtf8;
        out.timesUnreadable = timesBefore;
    } else if (!plain_ && !isUtf8(record.raw)) {
        ++out.invalidUtf8;
    }
}

}  // namespace foreshard
