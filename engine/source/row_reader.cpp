#include "engine/source/row_reader.h"

#include "engine/source/utf8.h"

#include <cstring>

namespace foreshard {
namespace {

constexpr std::size_t kTypeBytesMax = 255;  // see RecordView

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
}

void pass(SourcePosition& position, BytesView raw, const RowCut& cut)
{
    position.byte += raw.size();
    position.line += cut.oneLine ? (raw.back() == '\n' ? 1 : 0) : lineFeeds(raw);
    ++position.nextOffset;
}

void RowReader::read(BytesView block, std::span<const RowCut> cuts, SourcePosition& position,
                     std::span<RecordView> records, std::span<std::uint64_t> lines,
                     ParsedBatch& out)
{
    plain_ = isPlainAscii(block);
    for (std::size_t i = 0; i < cuts.size(); ++i) {
        const RowCut& cut = cuts[i];
        const BytesView raw = block.substr(0, cut.length);
        RecordView& record = records[i];
        record.offset = position.nextOffset;
        record.raw = raw;
        record.reason = cut.reason;
        if (cut.reason == RejectReason::kNone) parseFields(record, out);
        if (record.reason != RejectReason::kNone) {
            reject(record, record.reason);
            countRejected(record, cut.rowStart, out);
        }
        lines[i] = position.line + 1;
        pass(position, raw, cut);
        block.remove_prefix(cut.length);
    }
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
