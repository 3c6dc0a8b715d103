#include "engine/connectors/parquet/parquet_source.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/base/split_mix.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/format/csv/csv_header.h"
#include "engine/connectors/parquet/parquet_copies.h"
#include "engine/connectors/parquet/parquet_records.h"
#include "engine/connectors/source/files/file_copies.h"
#include "engine/connectors/source/files/file_merge.h"
#include "engine/connectors/source/files/file_set_source.h"
#include "engine/connectors/source/files/joined_files.h"

#include <deque>

namespace foreshard {
namespace {

bool isOutage(const Error& error)
{
    return error.code == Errc::kUnavailable || error.code == Errc::kBusy;
}

// A single file has no name, and belongs to partition 0.
bool ownsFile(PartitionShare share, const std::string& name)
{
    return share.owns(name.empty() ? 0 : SplitMix64(crc32c(name)).next());
}

class ParquetSource final : public Source {
public:
    ParquetSource(const SourceRequest& request, ParquetDataset dataset, ParquetRecords records,
                  FileLedger ledger, const TimeCheck& check, const Dialect& dialect)
        : uri_(request.schema.source),
          doors_(*request.help.doors),
          dataset_(std::move(dataset)),
          records_(std::move(records)),
          ledger_(std::move(ledger)),
          position_(request.resumeAt),
          pacer_(request.ratePerSecond),
          finishAtEnd_(request.finishAtEnd),
          toleratesMissingColumns_(dialect.unionByName)
    {
        if (!allowsCopies(request.schema, request.help.only.value_or(0)))
            copies_.emplace(dataset_, ledger_, records_.requiredColumns());
        if (mergesFiles(request.schema, doors_, request.help.only.value_or(0)))
            merge_.emplace(request, check, ledger_, [this](Mark mark) { dataset_.close(mark); });
    }

    Result<Batch> read(std::size_t bytesMax, Instant now) override;
    std::string describe() const override { return uri_; }
    std::uint64_t openRowLine() const override { return 0; }
    bool replayable() const override { return true; }
    bool comparable() const override { return false; }
    bool continues() const override { return false; }

private:
    using Mark = FileLedger::Number;
    using Next = MergeInputs::Next;

    bool isDrained() const { return queue_.empty() && (!merge_ || merge_->isDrained()); }
    Status look(Instant now);
    void updateMarks(const std::vector<StoredFile>& files);
    void reportDifferences();
    void noteFile(Mark number, const StoredFile& file);
    Result<ParsedBatch> readInOrder(std::size_t bytesMax, std::size_t rowsMax);
    Result<ParsedBatch> readMerged(std::size_t bytesMax, std::size_t rowsMax, Instant now);
    Result<MergeInputs::Rows> readOrWait(Mark number, std::size_t bytesMax, std::size_t rowsMax);
    Result<ParsedBatch> readFile(Mark number, std::size_t bytesMax, std::size_t rowsMax);
    Status checkColumnsOf(const ParquetFile& file, const std::string& path) const;
    SourceSight sight() const;

    std::string uri_;
    const SourceDoors& doors_;
    ParquetDataset dataset_;
    ParquetRecords records_;
    FileLedger ledger_;
    SourcePosition position_;
    Pacer pacer_;
    bool finishAtEnd_;
    bool toleratesMissingColumns_;
    std::optional<ParquetCopies> copies_;
    std::optional<FileMerge> merge_;
    std::deque<Mark> queue_;
    std::optional<std::size_t> listed_;     // how many files; nothing before the first listing
    std::string outage_;                    // nothing is read until the next listing
    std::map<Mark, std::string> failures_;  // each is tried again after a listing
    std::size_t reportedDeletions_ = 0;
    bool hasReportedSkipped_ = false;
    Instant nextLook_;
    Instant nextSight_;
};

Result<Source::Batch> ParquetSource::read(std::size_t bytesMax, Instant now)
{
    if (finishAtEnd_ ? !listed_ : now >= nextLook_) FS_TRY_STATUS(look(now));
    Batch batch;
    batch.end = finishAtEnd_ && isDrained();
    const std::size_t rowsMax = std::min(pacer_.allowed(now), ParquetRecords::kRowsMax);
    batch.due = pacer_.due(now);
    if (outage_.empty()) {
        FS_TRY(batch.parsed,
               merge_ ? readMerged(bytesMax, rowsMax, now) : readInOrder(bytesMax, rowsMax));
    }
    batch.timesChecked = merge_.has_value();
    if (merge_) batch.times = {merge_->time()};
    if (doors_.partition.count > 1 && ledger_.marks().empty())
        batch.times = {{.inputs = InputTime::Inputs::kQuiet}};
    if (!outage_.empty()) batch.times = {{.behind = true}};
    batch.hasBacklog = outage_.empty() && !isDrained();
    RecordColumns& records = batch.parsed.records;
    records.renumber(position_.nextOffset);
    position_.nextOffset += records.size();
    for (const BytesView raw : records.raw)
        position_.byte += raw.size();
    pacer_.take(records.size());
    batch.after = position_;
    if (now < nextSight_ && !batch.end) return batch;
    nextSight_ = now + 100ms + 10us * std::ssize(ledger_.marks());
    batch.sight = sight();
    return batch;
}

Status ParquetSource::look(Instant now)
{
    Result<std::vector<StoredFile>> files = dataset_.list();
    if (!files.ok() && (finishAtEnd_ || !isOutage(files.error()))) return files.error();
    nextLook_ = now + 1s + 1ms * (files.ok() ? std::ssize(*files) : 0);
    outage_ = files.ok() ? "" : files.error().message;
    if (!files.ok()) return {};
    if (finishAtEnd_ && files->empty() && ledger_.marks().empty()) return ParquetDataset::noFiles();
    if (position_.nextOffset == 0 && (listed_ != files->size() || !failures_.empty()))
        FS_TRY_STATUS(dataset_.checkColumns(records_.requiredColumns(), *files));
    if (doors_.order == FileOrder::kTime)
        std::ranges::stable_sort(*files, {}, &StoredFile::modifiedNs);
    updateMarks(*files);
    reportDifferences();
    if (merge_ && !listed_) merge_->noteStart();
    listed_ = files->size();
    queue_.clear();
    for (const auto& [number, mark] : ledger_.marks())
        if (!mark.finished && !mark.gone) queue_.push_back(number);
    return {};
}

void ParquetSource::updateMarks(const std::vector<StoredFile>& files)
{
    std::map<std::string, Mark> unseen;
    for (const auto& [number, mark] : ledger_.marks())
        unseen[mark.family] = number;
    std::vector<const StoredFile*> added;
    std::vector<const StoredFile*> foreign;
    for (const StoredFile& file : files) {
        const std::string name = dataset_.nameOf(file);
        if (const auto known = unseen.extract(name))
            noteFile(known.mapped(), file);
        else if (ownsFile(doors_.partition, name))
            added.push_back(&file);
        else if (!name.empty())
            foreign.push_back(&file);
    }
    if (copies_) copies_->noteForeign(foreign);
    std::map<std::pair<std::uint64_t, std::uint64_t>, Mark> vanished;  // by size and version
    for (const auto& [name, number] : unseen) {
        const FileMark& mark = ledger_.at(number);
        if (!mark.superseded) vanished[{mark.file.size, mark.file.id.inode}] = number;
        if (mark.missing) continue;
        FileMark& changed = ledger_.change(number);
        changed.missing = true;
        changed.gone = changed.finished;
    }
    for (const StoredFile* file : added) {
        const auto renamed = vanished.extract({file->size, file->version});
        noteFile(renamed ? renamed.mapped() : ledger_.add({}), *file);
    }
}

// Between the rows that the job has and those in the folder. Deletions are reported whenever their
// number has doubled.
void ParquetSource::reportDifferences()
{
    if (!doors_.log) return;
    const auto warn = [this](const std::string& text) {
        doors_.log(LogLevel::kWarning,
                   {LogTopic::kEngine, printable("source " + uri_ + ": " + text)});
    };
    if (!dataset_.skipped().empty() && !std::exchange(hasReportedSkipped_, true))
        warn("files such as " + dataset_.skipped()
             + " are skipped because of their extension: "
               "if they are Parquet, name them in a pattern");
    std::size_t deleted = 0;
    std::string example;
    for (const auto& [number, mark] : ledger_.marks())
        if (mark.missing && mark.line > 0 && deleted++ == 0) example = mark.file.path;
    if (deleted == 0 || deleted < 2 * reportedDeletions_) return;
    reportedDeletions_ = deleted;
    warn(example + (deleted == 1 ? " was" : " and " + std::to_string(deleted - 1) + " more were")
         + " deleted after being read: the results keep those rows, and count them twice if they "
           "were rewritten into new files in another order: for the folder's present rows, run "
           "the job with a new data directory");
}

void ParquetSource::noteFile(Mark number, const StoredFile& file)
{
    const FileFacts facts{file.path, {.inode = file.version}, file.size, file.modifiedNs};
    if (ledger_.at(number).file == facts && !ledger_.at(number).missing) return;
    FileMark& mark = ledger_.change(number);
    mark.file = facts;
    mark.family = dataset_.nameOf(file);
    // The next read compares the content.
    mark.finished = mark.missing = mark.gone = false;
    dataset_.close(number);
    if (merge_) merge_->noteChanged(number);
}

Result<ParsedBatch> ParquetSource::readInOrder(std::size_t bytesMax, std::size_t rowsMax)
{
    constexpr std::size_t kFilesPerBatch = 64;
    JoinedFiles files;
    for (std::size_t turn = 0; turn < kFilesPerBatch && !queue_.empty(); ++turn) {
        if (files.records() >= rowsMax || files.isFull(bytesMax)) break;
        auto rows = readOrWait(queue_.front(), bytesMax, rowsMax - files.records());
        if (!rows.ok() && files.records() == 0) return rows.error();
        if (!rows.ok()) break;  // fails again after these rows are stored
        if (!rows->parsed.records.empty()) files.add(queue_.front(), std::move(rows->parsed));
        if (rows->next != Next::kCaughtUp) break;
        queue_.pop_front();
    }
    if (files.records() == 0) return ParsedBatch{};
    return files.join(ledger_, position_);
}

Result<ParsedBatch> ParquetSource::readMerged(std::size_t bytesMax, std::size_t rowsMax,
                                              Instant now)
{
    merge_->passTime(now);
    for (; !queue_.empty(); queue_.pop_back())
        merge_->wake(queue_.back());
    return merge_->read(
        [this](Mark number, std::size_t bytes) { return readOrWait(number, bytes, SIZE_MAX); },
        bytesMax, rowsMax, position_);
}

Result<MergeInputs::Rows> ParquetSource::readOrWait(Mark number, std::size_t bytesMax,
                                                    std::size_t rowsMax)
{
    failures_.erase(number);
    const FileMark& before = ledger_.at(number);
    const bool isNew = copies_ && before.line == 0 && !before.missing && !before.family.empty();
    const auto original = isNew ? copies_->originalOf(number) : std::optional<std::string>();
    if (original.ok() && *original) return copyError(before.file.path, **original);
    Result<ParsedBatch> parsed =
        original.ok() ? readFile(number, bytesMax, rowsMax) : original.error();
    FileMark& mark = ledger_.change(number);
    if (!mark.missing) mark.superseded = !parsed.ok() && parsed.error().code == Errc::kStale;
    if (parsed.ok() && !mark.finished && !mark.gone) return MergeInputs::Rows{std::move(*parsed)};
    dataset_.close(number);
    if (parsed.ok()) return MergeInputs::Rows{std::move(*parsed), 0, Next::kCaughtUp};
    const Error& error = parsed.error();
    if (finishAtEnd_ || error.code == Errc::kInvalid) return error;
    (isOutage(error) ? outage_ : failures_[number]) = error.message;
    return MergeInputs::Rows{{}, 0, isOutage(error) ? Next::kBlocked : Next::kCaughtUp};
}

Result<ParsedBatch> ParquetSource::readFile(Mark number, std::size_t bytesMax, std::size_t rowsMax)
{
    FileMark& mark = ledger_.change(number);
    if (mark.mustRewind()) mark.rewind();
    ParsedBatch parsed;
    parsed.origin = mark.file.path;
    if (mark.missing) {
        mark.gone = true;
        if (mark.line == 0 || mark.line == mark.hash) return parsed;
        RecordView note;
        note.raw = parsed.arena.store(printable(mark.file.path) + " was deleted after "
                                      + std::to_string(mark.line)
                                      + " of its rows were read: restore it to read the rest\n");
        reject(note, RejectReason::kLostInput);
        countRejected(note, true, parsed);
        parsed.records.append(note);
        parsed.lines = {mark.line + 1};
        return parsed;
    }
    FS_TRY(ParquetFile* const file, dataset_.use(number, mark));
    mark.head.all.crc = file->checksum();
    mark.hash = file->rows();
    if (mark.line < file->rows()) {
        FS_TRY_STATUS(checkColumnsOf(*file, mark.file.path));
        FS_TRY(const std::size_t rows, records_.read(*file, mark.line, rowsMax, bytesMax, parsed));
        mark.line += rows;
    }
    mark.finished = mark.line >= file->rows();
    return parsed;
}

Status ParquetSource::checkColumnsOf(const ParquetFile& file, const std::string& path) const
{
    for (const std::string& name : records_.requiredColumns())
        if (!toleratesMissingColumns_ && columnsNamed(name, file.columnNames()).empty())
            return Error{Errc::kInvalid, printable(path) + " has no column '" + printable(name)
                                             + "': rewrite the file" + kUnionByNameHint};
    return {};
}

SourceSight ParquetSource::sight() const
{
    SourceSight made{{}, "bytes", outage_};
    if (outage_.empty() && !failures_.empty()) made.waitingFor = failures_.begin()->second;
    if (outage_.empty() && listed_ == 0U && ledger_.marks().empty())
        made.waitingFor = "no file matches " + uri_ + " yet: reading begins when one does";
    for (const auto& [number, mark] : ledger_.marks()) {
        if (mark.missing) continue;
        const std::uint64_t size = mark.file.size;
        const std::uint64_t row = mark.unmerged ? mark.unmerged->line : mark.line;
        const std::uint64_t perMille = row * 1000 / (std::max(mark.hash, row) + 1);
        SourcePart part{mark.file.path, size * perMille / 1000, size,
                        row > 0 ? "reading" : "queued"};
        if (mark.finished && !mark.unmerged) part = {mark.file.path, size, size, "at its end"};
        if (failures_.contains(number)) part.state = "cannot be read";
        made.parts.push_back(std::move(part));
    }
    return made;
}

}  // namespace

Result<std::unique_ptr<Source>> openParquetSource(const std::string& uri,
                                                  const SourceRequest& request)
{
    FS_CHECK(request.disk != nullptr && request.help.doors != nullptr);
    const std::size_t source = request.help.only.value_or(0);
    FS_TRY(ParquetDataset dataset, ParquetDataset::open(uri));
    FS_TRY(auto records, ParquetRecords::make(request.schema, source, request.help.deferBytesMin));
    FS_TRY(const TimeCheck check, TimeCheck::of(request.schema, source));
    FileLedger ledger(*request.disk, request.help.doors->dataDirectory, source);
    FS_TRY(const Dialect dialect, dialectOf(request.schema, source));
    if (request.dataFormat() >= FileLedger::kForeignMarksFormat) ledger.storeForeignMarks();
    FS_TRY_STATUS(ledger.load(request.resumeAt.cursor));
    return {std::make_unique<ParquetSource>(request, std::move(dataset), std::move(records),
                                            std::move(ledger), check, dialect)};
}

}  // namespace foreshard
