#include "engine/connectors/source/merge_queue.h"

#include "engine/connectors/format/row_reader.h"

namespace foreshard {

MergeQueue::State MergeQueue::prepare(bool complete, WallMillis nowMs)
{
    if (chunks_.empty()) return State::kNeedsRows;
    std::vector<const RecordColumns*> all;
    for (const auto& one : chunks_) {
        if (!one->readFields()) return State::kParsing;
        all.push_back(&one->parsed.records);
    }
    const std::size_t rows = all.front()->size();
    checked_ =
        check_.check(chunk()->parsed, checked_, rows, {std::span(all).subspan(1), complete, nowMs});
    return checked_ == rows ? State::kReady : State::kNeedsRows;
}

void MergeQueue::clear()
{
    FS_CHECK(row_ == 0);
    chunks_.clear();
    checked_ = 0;
    check_.setLatest(latestMs_);
}

bool MergeQueue::rejectsStart(std::int64_t streamMs, WallMillis nowMs)
{
    if (latestMs_ != kNoTime || row_ > 0 || !check_.isImplausible(firstTurn(), streamMs, nowMs))
        return false;
    check_.setLatest(latestMs_ = streamMs);
    checked_ = 0;
    return true;
}

std::int64_t MergeQueue::firstTurn() const
{
    const RecordColumns& records = chunk()->parsed.records;
    std::int64_t ms = turn();
    for (std::size_t row = row_; ms == kNoTime && row < records.size(); ++row)
        ms = records.timeOf(row);
    return ms;
}

std::uint64_t MergeQueue::take(const Limits& limits, ParsedBatch& out)
{
    const ParsedBatch& from = chunk()->parsed;
    const RecordColumns& records = from.records;
    const std::size_t end = row_ + std::min(limits.rows, records.size() - row_);
    std::uint64_t bytes = 0;
    std::size_t row = row_;
    // See LongRow::spansLines().
    const auto continuesLongRow = [&] {
        return !records.isData(row - 1) && row < records.size()
               && records.reasons[row - 1] == RejectReason::kTooLong
               && records.reasons[row] == RejectReason::kTooLong;
    };
    if (row == 0) out.letBytes += from.letBytes;
    do {
        latestMs_ = std::max(latestMs_, records.timeOf(row));
        if (records.isData(row))
            insideLongLine_ = false;
        else
            countUnapplied(row, out);
        out.records.raw.push_back(records.raw[row]);
        out.lines.push_back(from.lines[row]);
        bytes += records.raw[row].size();
    } while ((++row < end && bytes < limits.bytes && records.timeOf(row) <= limits.turnMs)
             || continuesLongRow());
    row_ = row;
    bytes_ += bytes;
    if (row_ < records.size()) return bytes;
    chunks_.erase(chunks_.begin());
    checked_ = row_ = bytes_ = 0;
    return bytes;
}

void MergeQueue::countUnapplied(std::size_t row, ParsedBatch& out)
{
    const ParsedBatch& from = chunk()->parsed;
    RecordView record;
    record.reason = from.records.reasons[row];
    record.raw = from.records.raw[row];
    countRejected(record, !std::exchange(insideLongLine_, endsInsideLongLine(record)), out);
    if (isFault(record.reason) && !from.origin.empty())
        out.rejects.origins[out.records.size()] = from.origin;
}

}  // namespace foreshard
