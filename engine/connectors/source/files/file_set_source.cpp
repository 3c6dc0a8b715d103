#include "engine/connectors/source/files/file_set_source.h"

#include "engine/connectors/format/table_fields.h"
#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_rules.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/source/files/file_census.h"
#include "engine/connectors/source/files/file_merge.h"
#include "engine/connectors/source/files/joined_files.h"
#include "engine/connectors/source/shares/share.h"

#include <algorithm>
#include <cstring>
#include <deque>

namespace foreshard {
namespace {

using Number = FileLedger::Number;

// Between two looks at the files: after a hint, without one, and for each file on top.
constexpr Nanos kLookSoon = 5ms;
constexpr Nanos kLookAnyway = 250ms;
constexpr Nanos kLookPerFile = 100us;
constexpr Nanos kSightEvery = 100ms;
constexpr Nanos kMayComeBack = 1s;
constexpr Nanos kWriterHasLeft = 5s;  // a file that was rotated or removed, and has not grown
constexpr Nanos kRowMayBeAbandoned = 10s;  // see WrittenFile
constexpr Nanos kRowAbandoned = 15s;
constexpr Nanos kTryAgain = 30s;
constexpr std::size_t kTurnsPerBatch = 2048;
constexpr std::size_t kSmallFileShare = 16;  // of a batch; a larger file starts its own

// A cursor becomes durable only with a record.
void appendEmptyRecord(ParsedBatch& parsed, std::uint64_t line)
{
    RecordView note;
    reject(note, RejectReason::kComment);
    parsed.records.append(note);
    parsed.lines = {line};
}

class FileSetSource final : public Source {
public:
    FileSetSource(const SourceRequest& request, FileCensus::Rules rules, FileShelf shelf,
                  FileLedger ledger, const TimeCheck& check)
        : uri_(request.schema.source),
          doors_(*request.help.doors),
          rules_(std::move(rules)),
          shelf_(std::move(shelf)),
          ledger_(std::move(ledger)),
          position_(request.resumeAt),
          pacer_(request.ratePerSecond),
          joinsFiles_(hasCurrentRules(request.schema))
    {
        position_.hash = 0;
        if (mergesFiles(request.schema, doors_, request.help.only.value_or(0)))
            merge_.emplace(request, check, ledger_, [this](Number file) { shelf_.close(file); });
    }

    Result<Batch> read(std::size_t bytesMax, Instant now) override;
    std::string describe() const override { return uri_; }
    std::uint64_t openRowLine() const override { return 0; }  // sight() names the file
    bool replayable() const override { return true; }
    bool comparable() const override { return false; }  // each file by itself
    bool continues() const override { return false; }

private:
    // What is known of a mark in this run only.
    struct Watch {
        Instant changedAt;
        bool caughtUp = false;
        std::optional<Error> failure = {};
    };
    struct Turn {
        Number number = 0;
        std::uint64_t size = 0;  // behind it, a file that grows lets the others go first
    };

    Nanos lookCost() const { return kLookPerFile * static_cast<std::int64_t>(seen_.listed); }
    // A folder that is emptied as it is read is no trouble.
    bool findsNothing() const
    {
        return !seen_.folderThere || (seen_.wanted == 0 && ledger_.marks().empty());
    }
    bool mayGoOn() const { return !rules_.finishAtEnd && position_.nextOffset > 0; }
    bool isDrained() const { return round_.empty() && (!merge_ || merge_->isDrained()); }
    Result<ParsedBatch> readInTurn(std::size_t bytesMax, std::size_t recordsMax, Instant now);
    Result<ParsedBatch> readMerged(std::size_t bytesMax, std::size_t recordsMax, Instant now);
    Status look(Instant now);
    Status judge(FileCensus::Outcome outcome, Instant now);
    bool isDue(Number number, const FileMark& mark, Instant now);
    void planRound(Instant now);
    Result<ParsedBatch> takeTurn(std::size_t bytesMax, std::size_t recordsMax, Instant now);
    Result<ParsedBatch> readFile(Turn turn, std::size_t bytesMax, std::size_t recordsMax,
                                 Instant now);
    ParsedBatch giveUp(Number number);
    Result<ParsedBatch> storeForeignNews();
    SourceSight sight(Instant now);
    void markAbandonedRows(SourceSight& sight, Instant now);

    std::string uri_;
    const SourceDoors& doors_;
    FileCensus::Rules rules_;
    FileShelf shelf_;
    FileLedger ledger_;
    SourcePosition position_;
    Pacer pacer_;
    bool joinsFiles_;  // older versions, which may share a cluster, cannot read row origins
    FileCensus::Outcome seen_;
    std::map<Number, Watch> watches_;
    std::deque<Turn> round_;
    std::optional<FileMerge> merge_;
    std::optional<Instant> lookedAt_;
    bool hinted_ = false;
    bool mustLook_ = false;  // before a missing file is given up
    std::optional<Number> foreignNews_;  // not in any cursor yet
    Instant editedAt_;
    Instant nextSight_;
    std::map<std::pair<std::string, std::uint64_t>, Instant> incompleteSince_;  // by path and size
};

Result<Source::Batch> FileSetSource::read(std::size_t bytesMax, Instant now)
{
    Batch batch;
    hinted_ = doors_.files->changed() || hinted_ || mustLook_;
    const Nanos pause = (hinted_ && isDrained() ? kLookSoon : kLookAnyway) + lookCost();
    if (!lookedAt_ || now - *lookedAt_ >= pause || (rules_.finishAtEnd && isDrained())) {
        FS_TRY_STATUS(look(now));
        if (round_.empty()) planRound(now);
        batch.end = rules_.finishAtEnd && isDrained() && !mustLook_;
    }
    const std::size_t recordsMax = pacer_.allowed(now);
    batch.due = pacer_.due(now);
    FS_TRY(batch.parsed,
           merge_ ? readMerged(bytesMax, recordsMax, now) : readInTurn(bytesMax, recordsMax, now));
    if (!batch.parsed.records.empty()) foreignNews_.reset();
    if (foreignNews_ && !merge_ && !rules_.finishAtEnd && recordsMax > 0) {
        FS_TRY(batch.parsed, storeForeignNews());
    }
    batch.timesChecked = merge_.has_value();
    if (merge_ && !mustLook_) batch.times = {merge_->time()};
    if (!merge_ && !round_.empty()) batch.times = {{.behind = true}};
    if (rules_.share && ledger_.marks().empty() && !mustLook_)
        batch.times = {{.inputs = InputTime::Inputs::kQuiet}};
    batch.hasBacklog = merge_ && !merge_->isDrained();
    batch.parsed.records.renumber(position_.nextOffset);
    position_.nextOffset += batch.parsed.records.size();
    for (const BytesView raw : batch.parsed.records.raw)
        position_.byte += raw.size();
    pacer_.take(batch.parsed.records.size());
    batch.after = position_;
    if (now >= nextSight_ || batch.end) batch.sight = sight(now);
    return batch;
}

Result<ParsedBatch> FileSetSource::readInTurn(std::size_t bytesMax, std::size_t recordsMax,
                                              Instant now)
{
    JoinedFiles files;
    for (std::size_t turns = 0;
         turns < kTurnsPerBatch && files.records() < recordsMax && !round_.empty(); ++turns) {
        const Number number = round_.front().number;
        const FileMark& mark = ledger_.at(number);
        const bool small = mark.file.size <= mark.byte + bytesMax / kSmallFileShare;
        if (files.records() > 0 && (!joinsFiles_ || !small || files.isFull(bytesMax))) break;
        Result<ParsedBatch> parsed = takeTurn(bytesMax, recordsMax - files.records(), now);
        if (!parsed.ok()) {
            if (files.records() == 0) return parsed;
            round_.push_front({number, mark.file.size});  // fails again after these rows are stored
            break;
        }
        if (parsed->records.empty()) continue;
        parsed->origin = mark.file.path;
        files.add(number, std::move(*parsed));
    }
    if (files.records() == 0) return ParsedBatch{};
    return files.join(ledger_, position_);
}

Result<ParsedBatch> FileSetSource::readMerged(std::size_t bytesMax, std::size_t recordsMax,
                                              Instant now)
{
    using Next = MergeInputs::Next;
    merge_->passTime(now);
    for (; !round_.empty(); round_.pop_back())
        merge_->wake(round_.back().number);
    const auto readOne = [this, now](Number number,
                                     std::size_t bytes) -> Result<MergeInputs::Rows> {
        round_ = {{number, UINT64_MAX}};
        FS_TRY(ParsedBatch parsed, takeTurn(bytes, RecordParser::kNoLimit, now));
        const Next next = !round_.empty() ? Next::kMore
                          : mustLook_     ? Next::kBlocked
                                          : Next::kCaughtUp;
        round_.clear();
        return MergeInputs::Rows{std::move(parsed), 0, next};
    };
    return merge_->read(readOne, bytesMax, recordsMax, position_);
}

Status FileSetSource::look(Instant now)
{
    FS_TRY(FileCensus::Outcome outcome, FileCensus::take(rules_, *doors_.files, shelf_, ledger_));
    if (outcome.strange && !lookedAt_ && !doors_.adopt)
        return Error{Errc::kStale, uri_ + " contains nothing that was read from "
            + ledger_.marks().rbegin()->second.family
            + ": this is a different location: check the path and the current folder, or treat "
              "its files as new with --adopt-source"};
    if (rules_.first && rules_.follow && outcome.settled && outcome.folderThere
        && position_.byte == 0)
        FS_TRY_STATUS(ledger_.saveBeginning());
    if (outcome.foreignNews && ledger_.storesForeignMarks()) foreignNews_ = outcome.foreignNews;
    hinted_ = false;
    mustLook_ = !outcome.settled || outcome.edited;
    rules_.first = rules_.first && !outcome.settled;
    for (const Number number : outcome.changed) {
        Watch& watch = watches_[number];
        // A stream that is to end does not run after a file that grows.
        watch = {now, watch.caughtUp && rules_.finishAtEnd};
        if (merge_) merge_->noteChanged(number);
    }
    if (merge_ && !lookedAt_) merge_->noteStart();
    lookedAt_ = now;
    return judge(std::move(outcome), now);
}

Status FileSetSource::judge(FileCensus::Outcome outcome, Instant now)
{
    if (!outcome.edited || !seen_.edited || outcome.edited->second != seen_.edited->second)
        editedAt_ = now;
    seen_ = std::move(outcome);
    if (seen_.edited && (rules_.finishAtEnd || now - editedAt_ >= kMayComeBack))
        return seen_.edited->first;
    if (seen_.unreadable && !mayGoOn()) return *seen_.unreadable;
    if (rules_.finishAtEnd && findsNothing())
        return Error{Errc::kNotFound, uri_
            + ": no file matches: check the path; a pattern needs quotes, and */ for each folder"};
    return {};
}

bool FileSetSource::isDue(Number number, const FileMark& mark, Instant now)
{
    if (mark.gone || (!mark.missing && (mark.finished || mark.skipped))) return false;
    const Watch& watch = watches_.try_emplace(number, Watch{now}).first->second;
    const bool open = shelf_.find(number) != nullptr;
    const Nanos quiet = now - watch.changedAt;
    if (mark.missing) return open || rules_.finishAtEnd || quiet >= kMayComeBack;
    if (watch.failure) return quiet >= kTryAgain;
    return !watch.caughtUp || mark.mustRewind()
           || (!rules_.finishAtEnd
               && (open || quiet >= (mark.rotated() ? kWriterHasLeft : kRowMayBeAbandoned)));
}

void FileSetSource::planRound(Instant now)
{
    for (const auto& [number, mark] : ledger_.marks())
        if (isDue(number, mark, now)) round_.push_back({number, mark.file.size});
    if (merge_ || doors_.order == FileOrder::kFound) return;
    std::stable_sort(round_.begin(), round_.end(), [this](const Turn& one, const Turn& other) {
        const FileMark& a = ledger_.at(one.number);
        const FileMark& b = ledger_.at(other.number);
        if (doors_.order == FileOrder::kTime) return a.file.modifiedNs < b.file.modifiedNs;
        return ::strverscmp(a.family.c_str(), b.family.c_str()) < 0;
    });
}

Result<ParsedBatch> FileSetSource::takeTurn(std::size_t bytesMax, std::size_t recordsMax,
                                            Instant now)
{
    const Turn turn = round_.front();
    round_.pop_front();
    const FileMark& mark = ledger_.at(turn.number);
    if (!isDue(turn.number, mark, now)) return ParsedBatch{};
    if (mark.missing && shelf_.find(turn.number) == nullptr)
        return mustLook_ ? ParsedBatch{} : giveUp(turn.number);
    Result<ParsedBatch> parsed = readFile(turn, bytesMax, recordsMax, now);
    if (parsed.ok()) return parsed;
    shelf_.close(turn.number);
    watches_[turn.number] = {now};
    if (isOtherContent(parsed.error())) {
        FileMark& changed = ledger_.change(turn.number);
        changed.missing = changed.cut = true;
    } else if (parsed.error().code != Errc::kNotFound) {
        // Waiting does not help a file with other columns, and the results would lack its rows.
        if (parsed.error().code == Errc::kInvalid)
            return shelf_.explained(parsed.error(), mark.file);
        if (!mayGoOn()) return parsed;
        watches_[turn.number].failure = parsed.error();
        return ParsedBatch{};
    }
    // What follows in this round may be younger than the rest of this file.
    round_.clear();
    mustLook_ = true;
    return ParsedBatch{};
}

Result<ParsedBatch> FileSetSource::readFile(Turn turn, std::size_t bytesMax, std::size_t recordsMax,
                                            Instant now)
{
    FileMark& mark = ledger_.change(turn.number);
    FileReader* reader = shelf_.use(turn.number);
    if (mark.mustRewind()) {
        FS_TRY(reader, shelf_.rewind(turn.number, mark));
    } else if (reader == nullptr) {
        FS_TRY(reader, shelf_.open(turn.number, mark));
    }
    FS_TRY(ParsedBatch parsed,
           reader->read(mark, bytesMax, recordsMax, now).during(mark.file.path));
    Watch& watch = watches_[turn.number];
    if (!parsed.records.empty()) watch.changedAt = now;
    watch.caughtUp = reader->source().caughtUp();
    watch.failure.reset();
    if (!watch.caughtUp) {
        if (reader->source().input().placeOf(mark.byte) <= turn.size) round_.push_front(turn);
        hinted_ = true;
        return parsed;
    }
    const bool left = (mark.rotated() || mark.missing) && now - watch.changedAt >= kWriterHasLeft;
    if (!left && !rules_.finishAtEnd) return parsed;
    if (left) {
        FS_TRY(parsed, reader->flush(mark).during(mark.file.path));
    }
    shelf_.close(turn.number);
    mark.gone = mark.missing;  // read to its end, so nothing is lost
    if (!mark.gone) return parsed;
    watches_.erase(turn.number);
    if (parsed.records.empty()) appendEmptyRecord(parsed, mark.line + 1);
    return parsed;
}

Result<ParsedBatch> FileSetSource::storeForeignNews()
{
    const Number number = *std::exchange(foreignNews_, std::nullopt);
    ParsedBatch parsed;
    parsed.origin = ledger_.at(number).file.path;
    appendEmptyRecord(parsed, 1);
    JoinedFiles files;
    files.add(number, std::move(parsed));
    return files.join(ledger_, position_);
}

ParsedBatch FileSetSource::giveUp(Number number)
{
    FileMark& mark = ledger_.change(number);
    mark.gone = true;
    if (mark.mustRewind()) mark.rewind();
    watches_.erase(number);
    ParsedBatch parsed;
    // Only a file that was being written can have grown unseen.
    const bool overwritten = !mark.rotated() && (mark.cut || mark.superseded);
    if (mark.skipped || (mark.finished && !overwritten)) return parsed;
    RecordView note;
    note.raw = parsed.arena.store(printable(mark.file.path.empty() ? uri_ : mark.file.path)
        + " was truncated, replaced or deleted after " + std::to_string(mark.line)
        + " of its lines were read, and no complete copy was found: any further lines are lost, "
          "and its current content is treated as new\n");
    reject(note, RejectReason::kLostInput);
    countRejected(note, true, parsed);
    parsed.records.append(note);
    parsed.lines = {++mark.line};
    return parsed;
}

SourceSight FileSetSource::sight(Instant now)
{
    nextSight_ = now + kSightEvery + lookCost();
    SourceSight sight{{}, "bytes", seen_.unreadable ? seen_.unreadable->message : ""};
    for (const auto& [number, mark] : ledger_.marks()) {
        if (mark.gone) continue;
        SourcePart& part =
            sight.parts.emplace_back(SourcePart{mark.file.path, mark.file.size, mark.file.size});
        part.skipped = mark.skipped;
        part.state = mark.skipped   ? "skipped: rotated, with no new rows"
                     : mark.missing ? "deleted or truncated"
                                    : "at its end";
        if (mark.unmerged && mark.finished) {
            part.position = std::min(part.end, mark.unmerged->byte);
            part.state = "reading";
        }
        if (mark.skipped || mark.finished || mark.missing) continue;
        FileReader* const reader = shelf_.find(number);
        const Watch& watch = watches_.try_emplace(number, Watch{now}).first->second;
        part.position = std::min(
            part.end, reader != nullptr ? reader->source().input().placeOf(mark.byte) : mark.byte);
        part.state = watch.failure       ? "cannot be read"
                     : mark.mustRewind() ? "queued"
                     : watch.caughtUp    ? FileCensus::kIncompleteRow
                     : reader != nullptr ? "reading"
                                         : "queued";
        if (watch.failure) sight.waitingFor = watch.failure->message;
        if (reader != nullptr && watch.caughtUp && reader->source().hasStalled(now))
            sight.waitingFor = "the row at line " + std::to_string(mark.line + 1) + " of "
                + mark.file.path
                + " is still open: an unclosed quote blocks the following lines: close the "
                  "quote in the source";
    }
    for (const auto& [file, why, duplicate] : seen_.leftOut)
        sight.parts.push_back({file.path, file.size, file.size, why, duplicate});
    if (findsNothing())
        sight.waitingFor = "no file matches " + uri_ + " yet: reading begins when one does";
    if (doors_.partition.isPartitioned()) markAbandonedRows(sight, now);
    return sight;
}

void FileSetSource::markAbandonedRows(SourceSight& sight, Instant now)
{
    auto before = std::exchange(incompleteSince_, {});
    for (SourcePart& part : sight.parts) {
        if (part.state != FileCensus::kIncompleteRow) continue;
        const auto known = before.try_emplace({part.name, part.end}, now).first;
        if (now - known->second >= kRowAbandoned) part.state = kEndsInsideRow;
        incompleteSince_.insert(*known);
    }
}

}  // namespace

bool isFileSet(const SourceRequest& request, const SourceUri& uri)
{
    const SourceDoors* const doors = request.help.doors;
    if (doors == nullptr || !doors->files || uri.kind != SourceKind::kFile || uri.path == "-")
        return false;
    if (!request.resumeAt.cursor.empty()) return true;
    if (doors->files->kindOf(uri.path) == FileTree::Kind::kOther) return false;
    return doors->follow || FilePattern::of(*doors->files, uri.path).many;
}

bool mergesFiles(const StreamSchema& schema, const SourceDoors& doors, std::size_t source)
{
    if (!mayHaveEventTime(schema, source)) return false;
    if (doors.order) return doors.order == FileOrder::kEventTime;
    const Result<Job> job = jobOf(schema);
    const Result<SourceUri> uri = parseSourceUri(schema.source);
    return job.ok() && uri.ok() && job->reachMs() > 0 && hasCurrentRules(schema)
           && uri->kind == SourceKind::kFile && namesManyFiles(*doors.files, *uri);
}

Result<std::unique_ptr<Source>> openFileSet(const SourceRequest& request, Disk& disk,
                                            const SourceUri& uri)
{
    const SourceDoors& doors = *request.help.doors;
    const SourcePosition& at = request.resumeAt;
    FS_TRY(FileShelf shelf, FileShelf::make(request, uri.format).during(request.schema.source));
    const std::size_t source = request.help.only.value_or(0);
    FileLedger ledger(disk, doors.dataDirectory, source);
    if (request.dataFormat() >= FileLedger::kForeignMarksFormat) ledger.storeForeignMarks();
    FS_TRY_STATUS(ledger.load(at.cursor));
    if (at.cursor.empty() && at.byte > 0) {
        if (at.hash == 0)
            return Error{Errc::kStale, "cannot resume " + request.schema.source
                + ": no fingerprint of the file is stored: first read more of it without --follow"};
        ledger.add({.file = {},
                    .family = {},
                    .byte = at.byte,
                    .line = at.line,
                    .hash = at.hash,
                    .missing = true});
    }
    FileCensus::Rules rules{FilePattern::of(*doors.files, uri.path), doors.follow,
                            request.finishAtEnd};
    if (doors.partition.count > 1 && isDivisible(request.schema.source, doors.files.get()))
        rules.share = std::make_shared<FileShare>(doors.partition);
    rules.allowsCopies = allowsCopies(request.schema, source);
    rules.first = at.cursor.empty() && (at.byte > 0 || !ledger.loadBeginning());
    FS_TRY(const TimeCheck check, TimeCheck::of(request.schema, source));
    return {std::make_unique<FileSetSource>(request, std::move(rules), std::move(shelf),
                                            std::move(ledger), check)};
}

}  // namespace foreshard
