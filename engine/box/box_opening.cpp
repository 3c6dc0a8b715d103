#include "engine/box/box_opening.h"

#include "engine/base/crash_point.h"
#include "engine/base/mutant.h"
#include "engine/box/indexed_segment.h"
#include "engine/wire/codec.h"

#include <algorithm>

namespace foreshard {
namespace {

// REQUIRES: a part of the batch, which was durable once, is not found.
Error batchLost(const std::string& directory, const Boxes& boxes,
                const std::vector<FrameEntry>& found, std::uint64_t batch)
{
    std::map<BoxId, std::uint64_t> ends;
    for (const FrameEntry& frame : found)
        ends[frame.place.box] = std::max(ends[frame.place.box], frame.batch);
    std::string files;
    for (const auto& [id, box] : boxes) {
        if (ends[id] >= batch) continue;  // this box still has its part of the batch
        files += (files.empty() ? "" : " or ") + box.journal->pathOf(box.journal->currentSegment())
                 + " at offset " + std::to_string(box.journal->segmentBytes().rbegin()->second);
    }
    if (files.empty()) files = directory;
    return Error{Errc::kGap, "write batch " + std::to_string(batch)
                                 + " was durable but is now incomplete: the end of " + files
                                 + " is missing: restore the file from a backup"};
}

// kGap when a batch up to `upTo` has lost a part.
Status checkWhole(const std::string& directory, const Boxes& boxes,
                  const std::vector<FrameEntry>& found, std::uint64_t upTo)
{
    // Retention has removed the oldest segments of each box, to a different batch in each: batches
    // must be complete only from the youngest beginning of any box on.
    std::map<BoxId, std::uint64_t> begins;
    std::map<std::uint64_t, std::uint32_t> missing;
    for (const FrameEntry& frame : found) {
        const auto [it, first] = begins.emplace(frame.place.box, frame.batch);
        if (!first) it->second = std::min(it->second, frame.batch);
        --missing.try_emplace(frame.batch, frame.parts).first->second;
    }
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
    for (; batch <= upTo; ++batch) {
        const auto it = missing.find(batch);
        if (it == missing.end() || it->second != 0)
            return batchLost(directory, boxes, found, batch);
    }
    return {};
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
std::vector<FrameEntry> lastBatches(const std::vector<const FrameEntry*>& frames)
{
    std::uint64_t withRecords = 0;
    for (const FrameEntry* frame : frames)
        if (frame->records > 0) withRecords = frame->batch;
    std::vector<FrameEntry> last;
    for (const FrameEntry* frame : frames)
        if (frame->batch == frames.back()->batch || frame->batch == withRecords)
            last.push_back(*frame);
    return last;
}

class Opening {
public:
    Opening(Env& env, const BoxStore::Options& options, BoxCore& core, Boxes& boxes)
        : env_(env), options_(options), core_(core), boxes_(boxes)
    {
    }
    Result<FoundBoxes> run();

private:
    Status openBox(BoxId id, std::vector<FrameEntry>& found);
    Status noteScanned(BoxId id, JournalPosition at, BytesView envelope,
                       std::vector<FrameEntry>& found);
    Status cutTornBatches(std::vector<FrameEntry>& found);
    Status cutBox(BoxId id, JournalPosition at);
    Status adopt(std::vector<FrameEntry> found);
    // `kept` ends with the frames of the newest batch.
    Status adoptNewest(const std::vector<const FrameEntry*>& kept);
    Status sealIndex(BoxId id, std::uint64_t segment, const SegmentIndex& index);
    void findWholeFrom(const std::vector<FrameEntry>& found);

    Env& env_;
    const BoxStore::Options& options_;
    BoxCore& core_;
    Boxes& boxes_;
    FoundBoxes result_;
};

Result<FoundBoxes> Opening::run()
{
    std::vector<FrameEntry> found;
    for (std::uint32_t i = 0; i < options_.boxes; ++i)
        FS_TRY_STATUS(openBox(BoxId{i}, found).during("open buffer box " + std::to_string(i)));
    FS_TRY_STATUS(cutTornBatches(found));
    findWholeFrom(found);
    FS_TRY_STATUS(adopt(std::move(found)));
    return std::move(result_);
}

Status Opening::openBox(BoxId id, std::vector<FrameEntry>& found)
{
    const std::string directory = options_.directory + "/" + std::to_string(id.value);
    Box& box = boxes_[id];
    FS_TRY_STATUS(env_.disk.createDirectories(directory));
    FS_TRY_STATUS(removeRests(env_.disk, directory));
    FS_TRY(const std::vector<SegmentFile> segments, listSegments(env_.disk, directory));
    // A sealed segment with a sound index is not scanned; for one with an unsound index the scan
    // makes a new index.
    std::map<std::uint64_t, bool> scanned;
    for (const SegmentFile& segment : segments) {
        box.foundBytes[segment.number] = segment.bytes;
        if (segment.number == segments.back().number) break;
        const Result<SegmentIndex> index = IndexedSegment(env_.disk, directory, id, segment).read();
        if (!index.ok()) continue;
        found.insert(found.end(), index->frames().begin(), index->frames().end());
        scanned[segment.number] = false;
    }
    const auto visit = [&](JournalPosition at, BytesView envelope) {
        return noteScanned(id, at, envelope, found);
    };
    const auto wanted = [&](std::uint64_t segment) { return !scanned.contains(segment); };
    FS_TRY(box.journal,
           Journal::open(env_, {directory, options_.segmentBytesMax, false, options_.syncEvery},
                         visit, wanted));
    return {};
}

Status Opening::noteScanned(BoxId id, JournalPosition at, BytesView envelope,
                            std::vector<FrameEntry>& found)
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
        found.push_back(entryOf(header, place));
        return {};
    }
    FS_TRY(const Frame frame, decodeFrame(envelope));
    box.index.add(frame.header, place, frame.records);
    found.push_back(entryOf(frame.header, place));
    return {};
}

Status Opening::cutTornBatches(std::vector<FrameEntry>& found)
{
    WholeBatches batches;
    for (const FrameEntry& frame : found)
        batches.saw(frame.batch, frame.parts);
    const std::uint64_t whole = batches.last();
    std::uint64_t proven = whole;
    for (const auto& [id, box] : boxes_)
        proven = std::max(proven, box.journal->foundDurableBatch());
    FS_TRY_STATUS(checkWhole(options_.directory, boxes_, found, proven));
    for (auto& [id, box] : boxes_) {
        const FrameEntry* first = nullptr;
        for (const FrameEntry& frame : found) {
            if (frame.place.box != id || frame.batch <= whole) continue;
            const bool earlier = first == nullptr || startOf(frame.place) < startOf(first->place);
            if (earlier) first = &frame;
        }
        if (first == nullptr) continue;
        FS_TRY_STATUS(cutBox(id, startOf(first->place)));
    }
    std::erase_if(found, [&](const FrameEntry& frame) { return frame.batch > whole; });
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

Status Opening::adoptNewest(const std::vector<const FrameEntry*>& kept)
{
    const FrameEntry& newest = *kept.back();  // by batch, shard and n: it alone has the cursor
    Box& box = boxes_[newest.place.box];
    FS_TRY(const Bytes sealed, box.journal->read(startOf(newest.place), newest.place.size));
    FS_TRY(const FrameHeader header, decodeFrameHeader(sealed));
    result_.source = header.sourceAfter;
    result_.lastFrames = lastBatches(kept);
    if (mutant(Mutant::kLoseSourcePosition)) result_.source.byte = 0;
    return {};
}

Status Opening::adopt(std::vector<FrameEntry> found)
{
    std::sort(found.begin(), found.end(), [](const FrameEntry& a, const FrameEntry& b) {
        return std::pair(a.shard, a.n) < std::pair(b.shard, b.n);
    });
    // Retention may have removed segments of one box and left older ones of another, which tears a
    // hole into the sequence of a shard that changed its box. Only the gap-free end of each
    // sequence counts; a subscriber that asks for an earlier frame is refused.
    std::map<ShardId, FrameNo> first;
    for (std::size_t i = 0; i < found.size(); ++i) {
        const FrameEntry& frame = found[i];
        const bool follows =
            i > 0 && found[i - 1].shard == frame.shard && found[i - 1].n + 1 == frame.n;
        if (!follows) first[frame.shard] = frame.n;
    }
    for (const auto& [shard, n] : first)
        core_.startBehind(shard, n - 1);
    std::vector<const FrameEntry*> kept;
    for (const FrameEntry& frame : found) {
        boxes_[frame.place.box].lastBatchOf[frame.place.segment] =
            std::max(boxes_[frame.place.box].lastBatchOf[frame.place.segment], frame.batch);
        if (frame.n >= first[frame.shard]) kept.push_back(&frame);
    }
    std::sort(kept.begin(), kept.end(), [](const FrameEntry* a, const FrameEntry* b) {
        return std::tuple(a->batch, a->shard, a->n) < std::tuple(b->batch, b->shard, b->n);
    });
    for (const FrameEntry* frame : kept) {
        if (frame->n != core_.lastAppended(frame->shard) + 1) {
            const FramePlace& place = frame->place;
            return Error{Errc::kCorrupt,
                         boxes_[place.box].journal->pathOf(place.segment) + " at offset "
                             + std::to_string(place.position) + " contains frame "
                             + std::to_string(frame->n) + " of shard "
                             + std::to_string(frame->shard.value)
                             + " twice or out of order: files from different runs are mixed: "
                               "restore the data directory from a backup"};
        }
        core_.add(*frame);
    }
    core_.batchesDurable(result_.lastBatch);
    if (!kept.empty()) FS_TRY_STATUS(adoptNewest(kept));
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
    return env_.disk.writeWhole(indexPath(directory, segment), index.encode());
}

void Opening::findWholeFrom(const std::vector<FrameEntry>& found)
{
    const auto lostSome = [](const auto& box) {
        return box.second.journal->segmentBytes().begin()->first != 1;
    };
    if (std::none_of(boxes_.begin(), boxes_.end(), lostSome)) return;
    std::map<std::uint64_t, std::uint32_t> missing;
    for (const FrameEntry& frame : found)
        --missing.try_emplace(frame.batch, frame.parts).first->second;
    std::uint64_t from = result_.lastBatch + 1;
    for (auto it = missing.rbegin(); it != missing.rend(); ++it, --from)
        if (it->first + 1 != from || it->second != 0) break;
    result_.wholeFrom = from;
}

}  // namespace

Result<FoundBoxes> openBoxes(Env& env, const BoxStore::Options& options, BoxCore& core,
                             Boxes& boxes)
{
    return Opening(env, options, core, boxes).run();
}

}  // namespace foreshard
