#include "engine/connectors/source/files/file_merge.h"

namespace foreshard {
namespace {

FileMark::Unmerged nextRowToRead(const FileMark& mark)
{
    if (mark.mustRewind()) return *mark.unmerged;
    return {mark.byte, mark.line, mark.insideLongLine};
}

}  // namespace

FileMerge::FileMerge(const SourceRequest& request, const TimeCheck& check, FileLedger& ledger,
                     CloseFile close)
    : help_(request.help),
      check_(check),
      ledger_(ledger),
      close_(std::move(close)),
      latestMs_(request.resumeAt.latestMs),
      merge_(*this, TimeMerge::Kind::kFiles, latestMs_),
      finishAtEnd_(request.finishAtEnd),
      holdMs_(help_.time.holdMs(help_.only.value_or(0)))
{
}

void FileMerge::noteStart()
{
    changedAtMs_.clear();
    if (finishAtEnd_ && !help_.time.keepOpen) return;
    const WallMillis nowMs = help_.wallNow();
    for (const auto& [number, mark] : ledger_.marks())
        changedAtMs_[number] = std::min<std::int64_t>(0, Nanos{mark.file.modifiedNs} / 1ms - nowMs);
}

void FileMerge::noteChanged(FileLedger::Number number)
{
    if (!finishAtEnd_ || help_.time.keepOpen) changedAtMs_[number] = clock_.quietMs();
}

void FileMerge::passTime(Instant now)
{
    clock_.noteRead(!finishAtEnd_, now);
    std::erase_if(changedAtMs_, [this](const auto& file) {
        if (!ledger_.marks().contains(file.first)) return true;
        const FileMark& mark = ledger_.at(file.first);
        return mark.gone || mark.skipped || clock_.quietMs() - file.second >= holdMs_;
    });
}

std::optional<FileLedger::Number> FileMerge::slowest() const
{
    std::optional<FileLedger::Number> found;
    std::int64_t leastMs = kNeverMs;
    for (const auto& [number, changedAtMs] : changedAtMs_) {
        const auto mark = ledger_.marks().find(number);
        if (mark == ledger_.marks().end() || mark->second.latestMs >= leastMs) continue;
        if (mark->second.rotated() || merge_.has(number)) continue;
        leastMs = mark->second.latestMs;
        found = number;
    }
    return found;
}

InputTime FileMerge::time() const
{
    InputTime time;
    if (isDrained()) time.streamMs = latestMs_;
    if (changedAtMs_.empty()) time.inputs = InputTime::Inputs::kQuiet;
    if (const auto number = slowest()) {
        const FileMark& mark = ledger_.at(*number);
        time.streamMs = std::min(time.streamMs, mark.latestMs);
        time.slowest = mark.file.path;
        time.slowestQuietMs = clock_.quietMs() - changedAtMs_.at(*number);
    }
    return time;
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
    close_(input);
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
    if (const auto number = slowest()) rows.holdBackAt(ledger_.at(*number).latestMs);
    std::move(rows).finish(parsed, help_.deferBytesMin);
    return parsed;
}

}  // namespace foreshard
