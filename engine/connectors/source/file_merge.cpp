#include "engine/connectors/source/file_merge.h"

namespace foreshard {
namespace {

FileMark::Unmerged nextRowToRead(const FileMark& mark)
{
    if (mark.mustRewind()) return *mark.unmerged;
    return {mark.byte, mark.line, mark.insideLongLine};
}

}  // namespace

FileMerge::FileMerge(const SourceRequest& request, const TimeCheck& check, FileLedger& ledger,
                     FileShelf& shelf)
    : help_(request.help),
      check_(check),
      ledger_(ledger),
      shelf_(shelf),
      latestMs_(request.resumeAt.latestMs),
      merge_(*this, TimeMerge::Kind::kFiles, latestMs_)
{
}

void FileMerge::wake(FileLedger::Number number)
{
    if (!merge_.has(number)) {
        const FileMark& mark = ledger_.at(number);
        // After reprocessing, the marks have the times of the old job.
        check_.setLatest(std::min(mark.latestMs, latestMs_));
        merge_.add(number, check_).setInsideLongLine(nextRowToRead(mark).insideLongLine);
    }
    merge_.wake(number);
}

Result<MergeInputs::Rows> FileMerge::readInput(std::uint64_t input, std::size_t bytesMax)
{
    touched_.insert(input);
    if (!ledger_.marks().contains(input)) return Rows{{}, 0, Next::kCaughtUp};
    FileMark::Unmerged first = nextRowToRead(ledger_.at(input));
    FS_TRY(Rows rows, (*readFile_)(input, bytesMax));
    if (rows.parsed.records.empty()) return rows;
    FileMark& mark = ledger_.change(input);
    first.buffered = true;
    if (!mark.unmerged) mark.unmerged = first;
    rows.firstByte = first.byte;
    rows.parsed.origin = mark.file.path;
    return rows;
}

bool FileMerge::rewindInput(std::uint64_t input)
{
    FileMark& mark = ledger_.change(input);
    if (mark.missing) return false;
    mark.unmerged->buffered = mark.finished = false;
    shelf_.close(input);
    return true;
}

void FileMerge::updateMark(FileLedger::Number number)
{
    const MergeQueue& queue = merge_.queue(number);
    FileMark& mark = ledger_.change(number);
    mark.latestMs = queue.latestMs();
    latestMs_ = std::max(latestMs_, mark.latestMs);
    mark.unmerged.reset();
    touched_.insert(number);
    if (queue.chunks() == 0) return;
    const std::uint64_t line = queue.chunk()->parsed.lines[queue.row()] - 1;
    mark.unmerged = FileMark::Unmerged{queue.byte(), line, queue.insideLongLine(), true};
}

Result<ParsedBatch> FileMerge::read(const ReadFile& readFile, std::size_t bytesMax,
                                    std::size_t recordsMax, SourcePosition& position)
{
    ParsedBatch parsed;
    readFile_ = &readFile;
    FS_TRY(MergedRows rows, merge_.merge({bytesMax, recordsMax, help_.wallNow()}, parsed));
    for (const MergedRows::Part& part : rows.parts)
        updateMark(part.input);
    for (const FileLedger::Number number : std::exchange(touched_, {}))
        if (merge_.isDrained(number)) merge_.remove(number);
    if (rows.parts.empty()) return parsed;
    FS_TRY(const Bytes cursor, ledger_.cursor(rows.parts.back().input));
    position.cursor = withRowOrigins(cursor, rows.origins(), position.nextOffset);
    std::move(rows).finish(parsed, kNeverMs, help_.deferBytesMin);
    return parsed;
}

}  // namespace foreshard
