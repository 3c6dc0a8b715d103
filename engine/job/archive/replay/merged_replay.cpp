#include "engine/job/archive/replay/merged_replay.h"

#include "engine/common/model/job/job_traits.h"
#include "engine/connectors/format/table_fields.h"
#include "engine/connectors/source/files/file_ledger.h"
#include "engine/connectors/source/files/file_names.h"
#include "engine/connectors/source/merged_source.h"
#include "engine/connectors/source/source_cursors.h"
#include "engine/connectors/source/time_merge.h"
#include "engine/job/archive/row_reparser.h"

#include <deque>

namespace foreshard {
namespace {

constexpr std::size_t kBatchCacheBytes = 256U << 20U;
constexpr std::uint64_t kUnreadOrigin = UINT64_MAX;  // stands for files that have no mark yet

// A stored batch with its records sorted by origin.
struct SortedBatch {
    struct Rows {
        RowOrigin origin;
        std::vector<RecordView> records;
    };

    std::vector<Frame> frames;  // own the bytes of the records
    std::map<std::uint64_t, Rows> byOrigin = {};
    std::size_t rawBytes = 0;
    std::size_t memoryBytes = 0;
};

SortedBatch sortByOrigin(StoredBatch batch, const RowReparser& rows)
{
    const RowOrigins from = batch.origins(rows.request().stored, rows.kind());
    SortedBatch sorted{std::move(batch.frames)};
    for (std::size_t row = 0; row < batch.records.size(); ++row) {
        const RecordView& record = batch.records[row];
        if (record.raw.empty()) continue;
        const RowOrigin& origin = from.origins[from.ofRow[row]];
        SortedBatch::Rows& own = sorted.byOrigin[origin.number];
        if (own.records.empty()) own.origin = origin;
        own.records.push_back(record);
        sorted.rawBytes += record.raw.size();
    }
    sorted.memoryBytes = sorted.rawBytes + batch.records.size() * sizeof(RecordView);
    return sorted;
}

bool hasOtherSize(Disk& disk, const std::string& path, std::uint64_t size)
{
    const Result<std::unique_ptr<Input>> file = disk.openInput(path);
    return file.ok() && (*file)->size() != size;
}

Result<bool> hasUnreadFile(const ReplayRequest& request, const FileLedger& ledger)
{
    if (request.files == nullptr) return false;
    FS_TRY(const SourceUri uri, parseSourceUri(request.wanted.source));
    if (uri.isColumnar()) return true;  // only its driver can list the files
    const FilePattern pattern = FilePattern::of(*request.files, uri.path);
    FS_TRY(const FileTree::Listing listing, request.files->list(pattern.folders));
    std::set<FileId> known;
    for (const auto& [number, mark] : ledger.marks())
        known.insert(mark.file.id);
    return std::ranges::any_of(listing.files, [&](const FileFacts& file) {
        return file.size > 0 && pattern.matches(file.path) && !known.contains(file.id);
    });
}

// The origins that have rows beyond the archive. Those rows must not become late.
Result<std::vector<std::uint64_t>> unfinishedOrigins(const ReplayRequest& request, BytesView cursor)
{
    // Partitions and files may be stored in any order, so their time is held until the end.
    if (isInterleaved(cursor)) return std::vector{kUnreadOrigin};
    std::vector<std::uint64_t> numbers;
    for (std::size_t i = 0; i < request.wanted.sources.size(); ++i) {
        FS_TRY(const SourceUri uri, parseSourceUri(request.wanted.sources[i].uri));
        if (!mayHaveEventTime(request.wanted, i)) continue;
        if (!request.finishAtEnd
            || hasOtherSize(request.disk, uri.path, positionOfSource(cursor, i).byte))
            numbers.push_back(i);
    }
    if (!request.wanted.sources.empty()) return numbers;
    FileLedger ledger(request.disk, request.data);
    FS_TRY_STATUS(ledger.load(cursor));
    for (const auto& [number, mark] : ledger.marks()) {
        if (mark.gone || mark.skipped) continue;
        const bool isRecent = request.nowMs - Nanos{mark.file.modifiedNs} / 1ms < request.holdMs;
        if (!mark.finished || (isRecent && !request.finishAtEnd)
            || hasOtherSize(request.disk, mark.file.path, mark.file.size))
            numbers.push_back(number);
    }
    FS_TRY(const bool hasUnread, hasUnreadFile(request, ledger));
    if (hasUnread) numbers.push_back(kUnreadOrigin);
    return numbers;
}

class MergedReplay final : public Source, private MergeInputs {
public:
    MergedReplay(const ReplayRequest& request, SourcePosition end)
        : rows_(request),
          end_(std::move(end)),
          merge_(
              *this,
              request.stored.sources.empty() ? TimeMerge::Kind::kFiles : TimeMerge::Kind::kSources,
              kNoTime)
    {
    }
    // Reads the whole archive once, to find the batches of each origin.
    Status index();

    Result<Batch> read(std::size_t bytesMax, Instant now) override;
    std::string describe() const override { return "the buffer boxes"; }
    std::uint64_t openRowLine() const override { return 0; }
    bool replayable() const override { return true; }
    bool comparable() const override { return false; }
    bool continues() const override { return false; }

private:
    using Frames = std::span<const FrameEntry>;
    struct Track {
        std::vector<Frames> batches;
        std::size_t batch = 0;  // these three are of the next row
        std::size_t row = 0;
        RowOrigin origin;
    };

    Result<Rows> readInput(std::uint64_t input, std::size_t bytesMax) override;
    bool rewindInput(std::uint64_t input) override;
    // Valid until the next call.
    Result<const SortedBatch*> load(Frames frames);
    std::int64_t heldBackAtMs() const;
    bool hasTableTimes() const;
    void addTableTimes(Batch& batch) const;
    Result<Bytes> cursorWithNewTimes() const;

    RowReparser rows_;
    std::vector<FrameEntry> allFrames_;
    SourcePosition end_;
    TimeMerge merge_;
    std::map<std::uint64_t, Track> tracks_;  // by origin
    std::vector<std::uint64_t> unfinished_;
    std::map<std::uint64_t, SortedBatch> cache_;  // by batch number
    std::deque<std::uint64_t> cached_;            // the oldest first
    std::size_t cacheBytes_ = 0;
    std::uint64_t bytesLeft_ = 0;
};

Status MergedReplay::index()
{
    const ReplayRequest& request = rows_.request();
    FS_TRY(unfinished_, unfinishedOrigins(request, end_.cursor));
    FS_TRY(allFrames_, request.archive.allFrames());
    for (Frames rest = allFrames_, frames; !rest.empty();) {
        FS_TRY(StoredBatch batch, rows_.nextBatch(rest, &frames));
        const SortedBatch sorted = sortByOrigin(std::move(batch), rows_);
        for (const auto& [number, rows] : sorted.byOrigin)
            tracks_[number].batches.push_back(frames);
        bytesLeft_ += sorted.rawBytes;
    }
    if (tracks_.empty() && !request.mayBeEmpty)
        return Error{Errc::kGap, "retention has deleted all rows: use another --data"};
    for (auto track = tracks_.rbegin(); track != tracks_.rend(); ++track) {
        const std::size_t source =
            request.wanted.sources.empty() ? 0 : sourceOfOrigin(track->first);
        FS_TRY(const TimeCheck check, TimeCheck::of(request.wanted, source));
        merge_.add(track->first, check);
        merge_.wake(track->first);
    }
    return {};
}

Result<const SortedBatch*> MergedReplay::load(Frames frames)
{
    FS_CHECK(!frames.empty());
    const std::uint64_t number = frames.front().batch;
    if (const auto found = cache_.find(number); found != cache_.end()) return &found->second;
    for (; cacheBytes_ > kBatchCacheBytes; cached_.pop_front())
        cacheBytes_ -= cache_.extract(cached_.front()).mapped().memoryBytes;
    FS_TRY(StoredBatch batch, readBatch(rows_.request().archive, frames));
    const SortedBatch& sorted = cache_[number] = sortByOrigin(std::move(batch), rows_);
    cached_.push_back(number);
    cacheBytes_ += sorted.memoryBytes;
    return &sorted;
}

Result<MergeInputs::Rows> MergedReplay::readInput(std::uint64_t input, std::size_t bytesMax)
{
    Track& track = tracks_.at(input);
    FS_TRY(const SortedBatch* const batch, load(track.batches.at(track.batch)));
    const auto& [origin, records] = batch->byOrigin.at(input);
    const std::size_t first = track.row;
    if (first == 0) track.origin = origin;
    // A row that only refers to a file has one byte, but takes more memory.
    for (std::size_t bytes = 0; track.row < records.size() && bytes < bytesMax; ++track.row)
        bytes += records[track.row].raw.size() == 1 ? 64 : records[track.row].raw.size();
    Rows rows;
    rows.parsed.origin = origin.name;
    FS_TRY_STATUS(rows_.parse(std::span(records).subspan(first, track.row - first), track.origin,
                              rows.parsed));
    if (track.row < records.size()) return rows;
    track.row = 0;
    if (++track.batch == track.batches.size()) rows.next = Next::kCaughtUp;
    return rows;
}

bool MergedReplay::rewindInput(std::uint64_t input)
{
    Track& track = tracks_.at(input);
    track.batch = track.row = 0;
    rows_.restart(input);
    return true;
}

std::int64_t MergedReplay::heldBackAtMs() const
{
    std::int64_t ms = kNeverMs;
    for (const std::uint64_t origin : unfinished_) {
        if (!merge_.has(origin)) return kNoTime;
        if (merge_.isDrained(origin)) ms = std::min(ms, merge_.queue(origin).latestMs());
    }
    return ms;
}

// Only then is each origin one table with its own watermark.
bool MergedReplay::hasTableTimes() const
{
    const StreamSchema& job = rows_.request().wanted;
    return traitsOf(job).declaresTables && job.sources.size() > 1 && !isInterleaved(end_.cursor);
}

void MergedReplay::addTableTimes(Batch& batch) const
{
    for (std::size_t i = 0; i < rows_.request().wanted.sources.size(); ++i) {
        InputTime& time = batch.times.emplace_back();
        if (merge_.has(i)) time = {merge_.reachedMs(i), merge_.queue(i).latestMs()};
        const bool isDrained = !merge_.has(i) || merge_.isDrained(i);
        const bool mayGrow = std::ranges::count(unfinished_, i) > 0;
        time.ended = isDrained && !mayGrow;
        batch.limitsMs.push_back(isDrained && mayGrow ? time.latestMs : kNeverMs);
    }
}

// Each table resumes at the times in the cursor, and the new job may have other time columns.
Result<Bytes> MergedReplay::cursorWithNewTimes() const
{
    std::vector<std::int64_t> latestMs(rows_.request().wanted.sources.size(), kNoTime);
    if (latestMs.empty()) return end_.cursor;
    for (const auto& [origin, track] : tracks_) {
        std::int64_t& ms = latestMs.at(sourceOfOrigin(origin));
        ms = std::max(ms, merge_.queue(origin).latestMs());
    }
    FS_TRY(auto sources, readSourceCursors(end_.cursor, latestMs.size()));
    Bytes cursor(isInterleaved(end_.cursor) ? kInterleavedMagic : BytesView());
    for (std::size_t i = 0; i < sources.size(); ++i) {
        SourcePosition& at = sources[i].position;
        if (std::exchange(at.latestMs, latestMs[i]) != latestMs[i]) at.streamTimeMs = kNoTime;
        appendSourceCursor(cursor, sources[i]);
    }
    return cursor;
}

Result<Source::Batch> MergedReplay::read(std::size_t bytesMax, Instant now)
{
    Batch batch;
    batch.due = {now};
    batch.timesChecked = true;
    FS_TRY(MergedRows rows,
           merge_.merge({bytesMax, SIZE_MAX, rows_.request().nowMs}, batch.parsed));
    // No run resumes inside the replay, so every batch has the cursor of its end.
    std::atomic<Offset>& records = rows_.request().progress.records;
    bytesLeft_ -= std::min(bytesLeft_, rows.bytes);
    batch.after = end_;
    batch.after.byte -= std::min(bytesLeft_, end_.byte);
    FS_TRY(const Bytes cursor, cursorWithNewTimes());
    batch.after.cursor = withRowOrigins(cursor, rows.origins(), records);
    batch.parsed.records.renumber(records);
    batch.after.nextOffset = records += rows.picks.size();
    if (hasTableTimes())
        addTableTimes(batch);
    else
        rows.holdBackAt(heldBackAtMs());
    std::move(rows).finish(batch.parsed, 0);
    // The merge reorders the tables of a transaction, so the whole replay counts as one.
    const std::size_t sources = rows_.request().wanted.sources.size();
    batch.endsInTransaction = bytesLeft_ > 0 && !merge_.isDrained()
                                  ? hasTransactions(cursor, sources)
                                  : isInTransaction(cursor, sources);
    if (merge_.isDrained()) FS_TRY_STATUS(rows_.finish());
    return batch;
}

}  // namespace

Result<std::unique_ptr<Source>> openMergedReplay(const ReplayRequest& request,
                                                 const SourcePosition& end)
{
    auto source = std::make_unique<MergedReplay>(request, end);
    FS_TRY_STATUS(source->index());
    return {std::move(source)};
}

}  // namespace foreshard
