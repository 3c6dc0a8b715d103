#include "engine/job/archive/archive.h"

#include "engine/storage/box/batch_survey.h"
#include "engine/storage/box/expired_rows.h"
#include "engine/storage/box/stored_frame.h"
#include "engine/storage/box/whole_batches.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/storage/correlation/reassembler.h"
#include "engine/storage/journal/clean_seal.h"
#include "engine/storage/journal/journal.h"
#include "engine/common/wire/codec.h"

#include <algorithm>
#include <charconv>
#include <iterator>
#include <utility>

namespace foreshard {
namespace {

// From the index of a sealed segment if that is valid, else from the segment itself. `tornEnd` says
// where the last record of an unsealed segment breaks off, if it does.
Status describeSegment(const IndexedSegment& files, bool sealed, CatalogSegment& segment,
                       std::string& tornEnd)
{
    if (sealed) {
        if (Result<SegmentSummary> summary = files.readSummary(); summary.ok()) {
            segment.summary = std::move(*summary);
            return {};
        }
    }
    FrameList frames;
    FS_TRY(const ScanEnd end, files.scanFrames(frames));
    if (sealed && end.torn) {
        return Error{Errc::kCorrupt,
                     files.segmentFile() + " is truncated at offset "
                         + std::to_string(end.validBytes)
                         + ": the disk or another program changed it: restore it from a backup"};
    }
    if (end.torn) tornEnd = files.segmentFile() + " at offset " + std::to_string(end.validBytes);
    segment.setFrames(std::move(frames));
    return {};
}

Error overtakenByRetention(const std::string& boxes)
{
    return {Errc::kNotFound,
            "read " + boxes
                + ": retention deletes the records faster than they can be read: try again"};
}

// A lost segment leaves many small gaps, so reading resumes with the next complete batch.
Offset offsetAfterGap(const BoxCatalog& catalog, Offset from)
{
    Offset found = from;
    const auto search = [&](std::span<const FrameEntry> frames) {
        const Offset begin = beginOffsetOf(std::ranges::min(frames, {}, beginOffsetOf));
        if (begin < from || !isCompleteBatch(frames)) return true;
        found = begin;
        return false;
    };
    return catalog.forEachBatch(BoxCatalog::withOffsets(from, UINT64_MAX), search).ok() ? found
                                                                                        : from;
}

using BoxListing = std::map<BoxId, std::vector<SegmentFile>>;

Result<BoxListing> listBoxes(Disk& disk, const DataDirectory& data,
                             const std::vector<std::string>& names)
{
    BoxListing listing;
    for (const std::string& name : names) {
        BoxId box;
        const auto [end, error] =
            std::from_chars(name.data(), name.data() + name.size(), box.value);
        if (error != std::errc{} || end != name.data() + name.size()) continue;
        FS_TRY(listing[box], listSegments(disk, data.box(box)));
    }
    return listing;
}

// The newest batch that had a part in the files when they were listed.
Result<std::uint64_t> lastBatchIn(const BoxCatalog& catalog, const BoxListing& listing)
{
    std::uint64_t last = 0;
    for (const CatalogSegment& segment : catalog.segments()) {
        const std::vector<SegmentFile>& files = listing.at(segment.box);
        if (files.empty() || segment.file.number > files.back().number) continue;
        if (segment.file.number < files.back().number || segment.file.bytes == files.back().bytes) {
            last = std::max(last, segment.summary.lastBatch);
            continue;
        }
        FS_TRY(const auto frames, catalog.framesOf(segment));
        frames->forEach([&](const FrameEntry& frame) {
            if (frame.place.position < files.back().bytes) last = std::max(last, frame.batch);
        });
    }
    return last;
}

}  // namespace

Result<Archive> Archive::open(Disk& disk, DataDirectory dataDirectory)
{
    // Retention of a running engine may remove a segment between its listing and its reading.
    constexpr int kTries = 20;
    Result<Archive> archive = openOnce(disk, dataDirectory);
    for (int i = 1; i < kTries && !archive.ok() && archive.error().code == Errc::kNotFound; ++i)
        archive = openOnce(disk, dataDirectory);
    return archive;
}

Result<Archive> Archive::openOnce(Disk& disk, DataDirectory dataDirectory)
{
    Archive archive(disk, std::move(dataDirectory));
    FS_TRY_STATUS(checkMadeByThisVersion(disk, archive.dataDirectory_));
    FS_TRY_STATUS(checkSeal(disk, archive.dataDirectory_, SealCheck::kForQuery));
    // The control log is read before the boxes, because a running engine may add to both meanwhile.
    FS_TRY(const ControlState known, SingleControlLog::read(disk, archive.dataDirectory_));
    for (const CheckpointInfo& info : known.checkpoints.all())
        archive.checkpointedEnd_ = std::max(archive.checkpointedEnd_, info.offset);
    for (const auto& [id, shard] : known.assignment.shards) {
        const CheckpointInfo* newest = known.checkpoints.newest(id);
        archive.saved_[id] = newest == nullptr ? 0 : newest->n;
    }
    // Of a shard that has ended nobody knows how many frames it had.
    if (!known.assignment.ended.empty()) archive.saved_.clear();
    const std::string boxes = archive.dataDirectory_.boxes();
    FS_TRY(const std::vector<std::string> names, disk.list(boxes));
    // The notes are read before the frames, for the same reason.
    FS_TRY_STATUS(archive.readNotes(names));
    // A running engine keeps writing while one box after the other is listed. The second listing
    // has all parts of the batches in the first one, except for those in flight.
    FS_TRY(const BoxListing earlier, listBoxes(disk, archive.dataDirectory_, names));
    FS_TRY(const BoxListing boxesThen, listBoxes(disk, archive.dataDirectory_, names));
    for (const auto& [box, files] : boxesThen) {
        if (files.empty() && !earlier.at(box).empty()) return overtakenByRetention(boxes);
        const Status status = archive.openBox(box, files);
        FS_TRY_STATUS(status.during("read buffer box " + std::to_string(box.value)));
    }
    if (names.empty()) {
        return Error{Errc::kNotFound,
                     archive.dataDirectory_.path()
                         + " contains no stream: it is not a data directory, or is still empty: "
                           "use the directory that was passed to `run --data`"};
    }
    FS_TRY(const std::uint64_t listed, lastBatchIn(archive.catalog_, earlier));
    if (listed < archive.catalog_.lastBatch()) {
        if (archive.firstBatch_ > 0 && archive.firstBatch_ + kBatchesInFlightMax > listed)
            return overtakenByRetention(boxes);
        FS_TRY_STATUS(archive.catalog_.dropBatchesAfter(listed));
    }
    FS_TRY_STATUS(archive.findRange());
    // After the boxes, so that records that are given up meanwhile are left out.
    FS_TRY(std::vector<DeadLetter> letters,
           SingleControlLog::readLetters(disk, archive.dataDirectory_));
    for (DeadLetter& letter : letters)
        archive.deadLetters_[letter.place.offset] = std::move(letter);
    return archive;
}

Status Archive::openBox(BoxId box, const std::vector<SegmentFile>& files)
{
    const std::string directory = dataDirectory_.box(box);
    FS_TRY(const std::uint64_t expiredThrough, readExpiredThrough(*disk_, directory));
    std::uint64_t first = 0;  // that is there
    std::uint64_t next = 1;
    std::uint64_t firstBatch = 0;  // that this box still has a part of
    for (const SegmentFile& file : files) {
        const bool sealed = file.number != files.back().number;
        CatalogSegment segment{box, file};
        segment.isExpired = file.number <= expiredThrough;
        const Status read = [&]() -> Status {
            FS_TRY_STATUS(describeSegment(catalog_.filesOf(segment), sealed, segment, tornEnd_));
            if (files.front().number == 1 || (first != 0 && file.number > first + 2)) return {};
            // findOffsets() needs the oldest segments, which retention may delete at any moment.
            FS_TRY(segment.frames, catalog_.framesOf(segment));
            return {};
        }();
        // Listed, and removed since as the oldest one: retention of a running engine.
        const bool removed = !read.ok() && read.error().code == Errc::kNotFound;
        if (removed && first == 0 && sealed) continue;
        FS_TRY_STATUS(read);
        if (first == 0) first = file.number;
        if (file.number != next) {
            std::string& gone = next == 1 ? firstSegmentGone_ : lostSegment_;
            if (gone.empty()) gone = segmentPath(directory, next);
        }
        next = file.number + 1;
        if (firstBatch == 0 && segment.summary.tally.frames > 0)
            firstBatch = segment.summary.firstBatch;
        catalog_.add(std::move(segment));
    }
    if (first <= 1) return {};
    // Retention removes the oldest segments of each box by itself: the stream is complete from the
    // youngest of the boxes' first batches on.
    firstBatch_ = std::max(firstBatch_, firstBatch);
    emptied_ = emptied_ || firstBatch == 0;
    return {};
}

Status Archive::findOffsets()
{
    // The stream is complete only after the last placeholder (partition/log/FORMAT.md).
    const auto hasPlaceholders = [](const CatalogSegment& segment) {
        return std::ranges::count(segment.summary.runs, kNoShard, &FrameRun::shard) > 0;
    };
    FS_TRY_STATUS(catalog_.forEachFrame(hasPlaceholders, [this](const FrameEntry& frame) {
        if (frame.shard == kNoShard) firstBatch_ = std::max(firstBatch_, frame.batch + 1);
    }));
    begin_ = beginOffsetOf(*lastFrame_);
    for (const CatalogSegment& segment : catalog_.segments()) {
        if (segment.summary.firstBatch >= firstBatch_)
            begin_ = std::min(begin_, segment.summary.beginOffset);
        end_ = std::max(end_, segment.summary.endOffset);
    }
    const auto straddles = [this](const CatalogSegment& segment) {
        return segment.summary.firstBatch < firstBatch_ && segment.summary.lastBatch >= firstBatch_;
    };
    return catalog_.forEachFrame(straddles, [this](const FrameEntry& frame) {
        if (frame.batch >= firstBatch_) begin_ = std::min(begin_, beginOffsetOf(frame));
    });
}

Status Archive::findRange()
{
    FS_TRY(std::uint64_t whole, lastUntornBatch(catalog_));
    // A crash leaves an unfinished batch only at the end. Where a segment is lost, or a mark proves
    // a later batch durable, everything up to the newest finished batch was acknowledged: rebuild()
    // will report the gap.
    const bool lost = !lostSegment_.empty() || whole < provenBatch_
                      || (!firstSegmentGone_.empty() && catalog_.lastBatch() > 0
                          && whole < catalog_.firstBatch());
    if (lost) {
        whole = 0;
        FS_TRY_STATUS(catalog_.forEachBatch({}, [&whole](std::span<const FrameEntry> frames) {
            if (isCompleteBatch(frames)) whole = frames.front().batch;
            return true;
        }));
    }
    FS_TRY_STATUS(catalog_.dropBatchesAfter(whole));
    FS_TRY(const auto newest, catalog_.framesOfBatches(catalog_.lastBatch(), whole));
    const std::string gone = lostSegment_.empty() ? firstSegmentGone_ : lostSegment_;
    if (newest.empty() && lost && !gone.empty()) {
        return Error{
            Errc::kGap,
            gone + " is missing: it was deleted or lost: restore the data directory from a backup"};
    }
    if (newest.empty()) {
        if (whole < provenBatch_) noteLostEnd();
        return {};
    }
    lastFrame_ = newest.back();
    firstBatch_ = std::max(firstBatch_, catalog_.firstBatch());
    if (emptied_ && lostSegment_.empty()) {
        // Retention takes none of the newest batches, so what they lack is lost.
        const std::uint64_t kept = whole > kBatchesKept ? whole - kBatchesKept + 1 : 1;
        FS_TRY(const std::uint64_t complete, startOfCompleteBatches(catalog_, kept));
        firstBatch_ = std::max(firstBatch_, complete);
    }
    FS_TRY_STATUS(findOffsets());
    if (whole < provenBatch_) noteLostEnd();
    if (!lostEnd_ && lost) FS_TRY_STATUS(noteLostFrames());
    // What a checkpoint contains was durable, and so was everything in front of it.
    if (!lostEnd_ && !emptied_ && checkpointedEnd_ > end_) {
        lostEnd_ = Error{
            Errc::kGap,
            "records from offset " + std::to_string(end_) + " on are not in "
                + dataDirectory_.boxes() + ", though a checkpoint contains some of "
                + "them: the end of a buffer box is missing: restore the files from a backup, "
                + "or stop before the gap with --to " + std::to_string(end_)
                + " (results: --as-of)"};
    }
    return {};
}

Status Archive::readNotes(const std::vector<std::string>& boxes)
{
    for (const std::string& name : boxes) {
        const std::string directory = dataDirectory_.boxes() + "/" + name;
        FS_TRY(const std::vector<SegmentFile> files, listSegments(*disk_, directory));
        if (files.empty()) continue;
        const std::uint64_t last = files.back().number;
        const auto nothing = [](JournalPosition, BytesView) { return Status{}; };
        const Result<ScanEnd> end =
            scanSegment(*disk_, segmentPath(directory, last), last, nothing);
        if (end.ok()) provenBatch_ = std::max(provenBatch_, end->durableBatch);
    }
    return {};
}

void Archive::noteLostEnd()
{
    std::map<BoxId, std::string> ends;
    for (const CatalogSegment& segment : catalog_.segments())
        ends[segment.box] = catalog_.filesOf(segment).segmentFile();
    std::string files;
    for (const auto& [box, batch] : lastBatchByBox(catalog_)) {
        if (batch < provenBatch_) files += (files.empty() ? "" : " or ") + ends[box];
    }
    lostEnd_ =
        Error{Errc::kGap, "write batch " + std::to_string(provenBatch_)
                              + " was durable but is missing: the end of " + files
                              + " is lost: restore the file from a backup, or stop before the gap "
                              + "with --to " + std::to_string(end_) + " (results: --as-of)"};
}

// Of a batch only the number of its frames is known, not whose they are. But when more are missing
// than checkpoints contain, some are in none.
Status Archive::noteLostFrames()
{
    std::uint64_t lost = 0;
    std::map<ShardId, std::uint64_t> unsaved = saved_;
    FS_TRY_STATUS(catalog_.forEachBatch({}, [&](std::span<const FrameEntry> frames) {
        if (frames.front().batch >= firstBatch_) lost += frames.front().parts - frames.size();
        for (const FrameEntry& frame : frames) {
            const auto shard = unsaved.find(frame.shard);
            const bool saved = shard != unsaved.end() && frame.n <= saved_[frame.shard];
            if (saved && shard->second > 0) --shard->second;
        }
        return true;
    }));
    std::uint64_t contained = 0;
    for (const auto& [id, frames] : unsaved)
        contained += frames;
    if (saved_.empty() || lost <= contained) return {};
    lostEnd_ = Error{Errc::kGap,
                     std::to_string(lost - contained)
                         + " frames are neither in " + dataDirectory_.boxes()
                         + " nor in a checkpoint: the end of a buffer box is missing (`verify` "
                           "shows where): restore the files from a backup, or use --as-of"};
    return {};
}

std::string Archive::pathOf(const FramePlace& place) const
{
    return segmentPath(dataDirectory_.box(place.box), place.segment);
}

Result<Frame> Archive::read(const FrameEntry& frame) const
{
    const std::string path = pathOf(frame.place);
    FS_TRY(const File* const file, reading_[frame.place.box].open(*disk_, path));
    FS_TRY(const Bytes sealed, readStoredFrame(*file, frame.place, links_));
    Result<Frame> decoded = decodeFrame(sealed);
    if (!decoded.ok()) return damagedSegment(path, frame.place.position, decoded.error().message);
    const FrameHeader& header = decoded->header;
    if (header.shard == frame.shard && header.n == frame.n && header.batch == frame.batch)
        return decoded;
    return damagedSegment(path, frame.place.position, "a frame that does not match its index");
}

Result<std::uint64_t> Archive::bytesOf(Offset from, Offset to) const
{
    std::uint64_t bytes = 0;
    FS_TRY_STATUS(
        catalog_.forEachFrame(BoxCatalog::withOffsets(from, to), [&](const FrameEntry& frame) {
            if (frame.lastOffset >= from && frame.firstOffset < to) bytes += frame.place.size;
        }));
    return bytes;
}

Status Archive::rebuild(Offset from, Offset to,
                        const std::function<Status(const RecordView&)>& record,
                        WorkCount* work) const
{
    const bool watched = work != nullptr && work->watched();
    if (watched) {
        FS_TRY(const std::uint64_t bytes, bytesOf(from, to));
        work->expect(bytes);
    }
    const bool toTheEnd = to > end_;
    to = std::min(to, promisedEnd());
    const auto gapAt = [this](Offset first, Offset last) {
        const std::string what = "offsets " + std::to_string(first) + " to " + std::to_string(last)
                                 + " are not in " + dataDirectory_.path();
        if (first >= end_ && !tornEnd_.empty()) {
            return Error{Errc::kCorrupt, what + ", though checkpoints contain them: " + tornEnd_
                                             + " is the start of a damaged record: restore the "
                                             "file from a backup, or stop before it with --to"};
        }
        return Error{Errc::kGap, what
                                     + ": their segments were deleted by retention or lost: "
                                       "restore the files from a backup, or use --from "
                                     + std::to_string(offsetAfterGap(catalog_, last + 1))
                                     + " to start after the gap"};
    };
    if (from < begin_ && from < to) return gapAt(from, begin_ - 1);
    Reassembler stream(from);
    const auto addBatch = [&](std::span<const FrameEntry> entries) -> Result<bool> {
        for (const FrameEntry& entry : entries) {
            if (entry.lastOffset < from) continue;
            FS_TRY(const Frame frame, read(entry));
            FS_TRY_STATUS(stream.add(frame));
            if (watched) work->did(entry.place.size);
        }
        // Batches follow each other in the stream: no record waits after a whole one.
        RecordView view;
        while (stream.expected() < to && stream.next(view))
            FS_TRY_STATUS(record(view));
        if (stream.expected() >= to) return false;
        if (const auto waiting = stream.firstWaiting(); waiting && *waiting > stream.expected()) {
            return gapAt(stream.expected(), *waiting - 1);
        }
        return true;
    };
    if (from < to)
        FS_TRY_STATUS(catalog_.forEachBatch(BoxCatalog::withOffsets(from, end_), addBatch));
    if (stream.expected() < to) return gapAt(stream.expected(), to - 1);
    return toTheEnd ? endHolds() : Status{};
}

}  // namespace foreshard
