#include "engine/storage/box/box_opening.h"

#include "engine/common/base/crash_point.h"
#include "engine/common/base/mutant.h"
#include "engine/storage/box/batch_survey.h"
#include "engine/storage/box/expired_rows.h"
#include "engine/common/wire/codec.h"

#include <algorithm>
#include <set>

namespace foreshard {
namespace {

// REQUIRES: a part of the batch, which was durable once, is not found.
Error batchLost(const std::string& directory, const Boxes& boxes, const BoxCatalog& catalog,
                std::uint64_t batch)
{
    std::map<BoxId, std::uint64_t> ends = lastBatchByBox(catalog);
    std::string files;
    for (const auto& [id, box] : boxes) {
        if (ends[id] >= batch) continue;  // this box still has its part of the batch
        files += (files.empty() ? "" : " or ") + box.journal->pathOf(box.journal->currentSegment())
                 + " at offset " + std::to_string(box.journal->segmentBytes().rbegin()->second);
    }
    if (files.empty()) files = directory;
    return Error{Errc::kGap, "write batch " + std::to_string(batch)
                                 + " was durable but is now incomplete: the end of " + files
                                 + " is missing"}
        .withAdvice("restore the file from a backup");
}

// From the returned batch to `upTo`, no batch may lack a part.
std::uint64_t firstRequiredBatch(const Boxes& boxes, const BoxCatalog& catalog, std::uint64_t upTo)
{
    // Retention has removed the oldest segments of each box, to a different batch in each: batches
    // must be complete only from the youngest beginning of any box on.
    std::map<BoxId, std::uint64_t> begins;
    for (const CatalogSegment& segment : catalog.segments())
        if (segment.summary.tally.frames > 0)
            begins.emplace(segment.box, segment.summary.firstBatch);
    std::uint64_t batch = 1;
    for (const auto& [id, box] : boxes) {
        if (box.journal->segmentBytes().begin()->first == 1) continue;
        const auto begin = begins.find(id);
        // A box without frames had no part in the newest batches that retention keeps.
        const std::uint64_t from = begin != begins.end() ? begin->second
                                   : upTo > kBatchesKept ? upTo - kBatchesKept + 1
                                                         : 1;
        batch = std::max(batch, from);
    }
    return batch;
}

// What a killed process had not finished: nobody else would come back to it.
Status removeRests(Disk& disk, const std::string& directory)
{
    FS_TRY(const std::vector<std::string> names, disk.list(directory));
    for (const std::string& name : names) {
        if (name.ends_with(".tmp")) FS_TRY_STATUS(disk.remove(directory + "/" + name));
    }
    return {};
}

// The frames of the newest batch; and of the newest with records, as time says nothing of a source.
Result<std::vector<FrameEntry>> lastBatches(const BoxCatalog& catalog)
{
    std::uint64_t withRecords = 0;
    for (const CatalogSegment& segment : catalog.segments())
        withRecords = std::max(withRecords, segment.summary.lastBatchWithRecords);
    std::vector<FrameEntry> last;
    for (const std::uint64_t batch : std::set{withRecords, catalog.lastBatch()}) {
        FS_TRY(const auto frames, catalog.framesOfBatches(batch, batch));
        last.insert(last.end(), frames.begin(), frames.end());
    }
    return last;
}

// For each shard, the frame after which the core's sequence starts.
std::map<ShardId, FrameNo> floorsOf(const BoxCatalog& catalog, const BoxStore::Truncated& truncated)
{
    std::map<ShardId, std::vector<std::pair<FrameNo, FrameNo>>> runs;
    for (const CatalogSegment& segment : catalog.segments())
        for (const FrameRun& run : segment.summary.runs)
            runs[run.shard].emplace_back(run.first, run.last);
    std::map<ShardId, FrameNo> floors;
    for (auto& [shard, own] : runs) {
        std::ranges::sort(own);
        // Retention may have removed segments of one box and left older ones of another, which
        // tears a hole into the sequence of a shard that changed its box. Only the gap-free end of
        // each sequence counts; a subscriber that asks for an earlier frame is refused.
        std::size_t first = own.size() - 1;
        while (first > 0 && own[first - 1].second + 1 == own[first].first)
            --first;
        // Duplicates are loaded, so that adopt() names them.
        const bool duplicates = first > 0 && own[first - 1].second >= own[first].first;
        const FrameNo unneeded = truncated && !duplicates ? truncated(shard) : 0;
        const FrameNo last = own.back().second;
        floors[shard] = unneeded == BoxStore::kAllFrames
                            ? last
                            : std::max(own[first].first - 1, std::min(unneeded, last - 1));
    }
    for (const CatalogSegment& segment : catalog.segments())
        for (const FrameRun& run : segment.summary.runs)
            if (segment.isExpired && run.records == 0)
                floors[run.shard] = std::max(floors[run.shard], run.last);
    return floors;
}

class Opening {
public:
    Opening(Env& env, const BoxStore::Options& options, BoxCore& core, Boxes& boxes)
        : env_(env),
          options_(options),
          core_(core),
          boxes_(boxes),
          catalog_(env.disk, options.directory)
    {
    }
    Result<FoundBoxes> run(const BoxStore::Truncated& truncated);

private:
    Status openBox(BoxId id);
    Status noteScanned(BoxId id, JournalPosition at, BytesView envelope, FrameList& found);
    Status cutTornBatches();
    Status cutBox(BoxId id, JournalPosition at);
    Status adopt(const BoxStore::Truncated& truncated);
    Status adoptNewest();
    Status sealIndex(BoxId id, std::uint64_t segment, const SegmentIndex& index);

    Env& env_;
    const BoxStore::Options& options_;
    BoxCore& core_;
    Boxes& boxes_;
    BoxCatalog catalog_;
    FoundBoxes result_;
};

Result<FoundBoxes> Opening::run(const BoxStore::Truncated& truncated)
{
    for (std::uint32_t i = 0; i < options_.boxes; ++i)
        FS_TRY_STATUS(openBox(BoxId{i}).during("open buffer box " + std::to_string(i)));
    FS_TRY_STATUS(cutTornBatches());
    FS_TRY_STATUS(adopt(truncated));
    result_.deleted = deletedFrames(catalog_);
    return std::move(result_);
}

Status Opening::openBox(BoxId id)
{
    const std::string directory = options_.directory + "/" + std::to_string(id.value);
    Box& box = boxes_[id];
    FS_TRY_STATUS(env_.disk.createDirectories(directory));
    FS_TRY_STATUS(removeRests(env_.disk, directory));
    FS_TRY(const std::vector<SegmentFile> segments, listSegments(env_.disk, directory));
    // A sealed segment with a sound index is not scanned; for one with an unsound index the scan
    // makes a new index.
    std::map<std::uint64_t, SegmentSummary> indexed;
    for (const SegmentFile& segment : segments) {
        box.foundBytes[segment.number] = segment.bytes;
        if (segment.number == segments.back().number) break;
        Result<SegmentSummary> summary =
            IndexedSegment(env_.disk, directory, id, segment).readSummary();
        if (summary.ok()) indexed[segment.number] = std::move(*summary);
    }
    std::map<std::uint64_t, FrameList> scanned;
    const auto visit = [&](JournalPosition at, BytesView envelope) {
        return noteScanned(id, at, envelope, scanned[at.segment]);
    };
    const auto wanted = [&](std::uint64_t segment) { return !indexed.contains(segment); };
    FS_TRY(box.journal,
           Journal::open(env_, {directory, options_.segmentBytesMax, false, options_.syncEvery},
                         visit, wanted));
    FS_TRY(box.expiredThrough, readExpiredThrough(env_.disk, directory));
    if (box.expiredThrough >= box.journal->currentSegment()) {  // the segments have been replaced
        box.expiredThrough = box.journal->currentSegment() - 1;
        FS_TRY_STATUS(writeExpiredThrough(env_.disk, directory, box.expiredThrough));
    }
    // A crash may have interrupted the last rewrite.
    box.rewrittenThrough = std::max<std::uint64_t>(box.expiredThrough, 1) - 1;
    for (const SegmentFile& file : segments) {
        CatalogSegment segment{id, file};
        segment.isExpired = file.number <= box.expiredThrough;
        if (wanted(file.number))
            segment.setFrames(std::move(scanned[file.number]));
        else
            segment.summary = std::move(indexed[file.number]);
        catalog_.add(std::move(segment));
    }
    return {};
}

Status Opening::noteScanned(BoxId id, JournalPosition at, BytesView envelope, FrameList& found)
{
    Box& box = boxes_[id];
    if (box.indexSegment != at.segment) {
        if (box.indexSegment != 0) {  // a sealed segment that was scanned for want of an index
            const std::uint64_t bytes = box.foundBytes.at(box.indexSegment);
            FS_TRY_STATUS(sealIndex(id, box.indexSegment, box.index.build(bytes)));
        }
        // The current segment gets its index when it is full: nobody waits for that.
        box.beginIndex(at.segment, at.segment != box.foundBytes.rbegin()->first);
    }
    const FramePlace place{id, at.segment, at.position, envelope.size()};
    if (!box.indexWhole) {
        FS_TRY(const FrameHeader header, decodeFrameHeader(envelope));
        found.add(entryOf(header, place));
        return {};
    }
    FS_TRY(const Frame frame, decodeFrame(envelope));
    box.index.add(frame.header, place, frame.records);
    found.add(entryOf(frame.header, place));
    return {};
}

Status Opening::cutTornBatches()
{
    FS_TRY(const std::uint64_t whole, lastUntornBatch(catalog_));
    std::uint64_t proven = whole;
    for (const auto& [id, box] : boxes_)
        proven = std::max(proven, box.journal->foundDurableBatch());
    const std::uint64_t required = firstRequiredBatch(boxes_, catalog_, proven);
    FS_TRY(const std::uint64_t lost, firstIncompleteBatch(catalog_, required, proven));
    if (lost != 0) return batchLost(options_.directory, boxes_, catalog_, lost);
    FS_TRY(const auto torn, catalog_.framesOfBatches(whole + 1, UINT64_MAX));
    FS_TRY_STATUS(catalog_.dropBatchesAfter(whole));
    for (auto& [id, box] : boxes_) {
        const FrameEntry* first = nullptr;
        for (const FrameEntry& frame : torn) {
            if (frame.place.box != id) continue;
            const bool earlier = first == nullptr || startOf(frame.place) < startOf(first->place);
            if (earlier) first = &frame;
        }
        if (first == nullptr) continue;
        FS_TRY_STATUS(cutBox(id, startOf(first->place)));
    }
    FS_TRY(result_.wholeFrom, startOfCompleteBatches(catalog_, std::min(required, whole + 1)));
    result_.lastBatch = whole;
    return {};
}

Status Opening::cutBox(BoxId id, JournalPosition at)
{
    Box& box = boxes_[id];
    // The indexes of the cut segments are removed before the segments (Journal::cut syncs the
    // folder before it shortens a file): an index that stayed would list frames that are gone.
    const std::string& directory = box.journal->directory();
    const std::string first = indexPath(directory, at.segment);
    FS_TRY(const std::vector<std::string> names, env_.disk.list(directory));
    for (const std::string& name : names) {
        const std::string path = directory + "/" + name;
        if (!name.ends_with(".idx") || path < first) continue;
        FS_TRY_STATUS(env_.disk.remove(path));
    }
    FS_TRY_STATUS(box.journal->cut(at));
    box.indexSegment = 0;  // frames that are gone may be in the builder: adopt() makes a new one
    return {};
}

Status Opening::adoptNewest()
{
    FS_TRY(result_.lastFrames, lastBatches(catalog_));
    if (result_.lastFrames.empty()) return {};
    const FrameEntry& newest = result_.lastFrames.back();  // it alone has the cursor
    Box& box = boxes_[newest.place.box];
    FS_TRY(const Bytes sealed, box.journal->read(startOf(newest.place), newest.place.size));
    FS_TRY(const FrameHeader header, decodeFrameHeader(sealed));
    result_.source = header.sourceAfter;
    if (mutant(Mutant::kLoseSourcePosition)) result_.source.byte = 0;
    return {};
}

Status Opening::adopt(const BoxStore::Truncated& truncated)
{
    std::map<ShardId, FrameNo> floors = floorsOf(catalog_, truncated);
    for (const auto& [shard, n] : floors)
        core_.startBehind(shard, n);
    for (const CatalogSegment& segment : catalog_.segments()) {
        Box& box = boxes_[segment.box];
        const std::uint64_t number = segment.file.number;
        if (segment.summary.tally.frames == 0 || number > box.journal->currentSegment()) continue;
        box.lastBatchOf[number] = segment.summary.lastBatch;
        if (number != box.journal->currentSegment()) continue;
        FS_TRY(const auto frames, catalog_.framesOf(segment));
        box.unindexed[number] = *frames;
        box.framesInSegment = frames->size();
    }
    FS_TRY(const auto kept, catalog_.framesAfter([&floors](ShardId id) { return floors[id]; }));
    for (const FrameEntry& frame : kept) {
        if (frame.n != core_.lastAppended(frame.shard) + 1) {
            const FramePlace& place = frame.place;
            return Error{Errc::kCorrupt,
                         boxes_[place.box].journal->pathOf(place.segment) + " at offset "
                             + std::to_string(place.position) + " contains frame "
                             + std::to_string(frame.n) + " of shard "
                             + std::to_string(frame.shard.value)
                             + " twice or out of order: files from different runs are mixed"}
                .withAdvice("restore the data directory from a backup");
        }
        core_.add(frame);
    }
    core_.batchesDurable(result_.lastBatch);
    FS_TRY_STATUS(adoptNewest());
    for (auto& [id, box] : boxes_) {
        const std::uint64_t current = box.journal->currentSegment();
        if (box.indexSegment == current) continue;
        // The current segment is empty, so no append has sealed the segment before it.
        if (box.indexSegment != 0)
            FS_TRY_STATUS(
                sealIndex(id, box.indexSegment,
                          box.index.build(box.journal->segmentBytes().at(box.indexSegment))));
        box.beginIndex(current, box.journal->segmentBytes().at(current) <= kSegmentHeaderBytes);
    }
    return {};
}

Status Opening::sealIndex(BoxId id, std::uint64_t segment, const SegmentIndex& index)
{
    crashPoint("box.seal");
    const std::string directory = options_.directory + "/" + std::to_string(id.value);
    return env_.disk.writeWhole(indexPath(directory, segment), encodeIndexFile(index));
}

}  // namespace

std::map<ShardId, FrameNo> deletedFrames(const BoxCatalog& catalog)
{
    return floorsOf(catalog, {});
}

Result<FoundBoxes> openBoxes(Env& env, const BoxStore::Options& options,
                             const BoxStore::Truncated& truncated, BoxCore& core, Boxes& boxes)
{
    return Opening(env, options, core, boxes).run(truncated);
}

}  // namespace foreshard
