#include "engine/box/box_store.h"

#include "engine/base/crash_point.h"
#include "engine/base/mutant.h"
#include "engine/box/indexed_segment.h"
#include "engine/wire/codec.h"
#include "engine/wire/envelope.h"

#include <algorithm>

namespace foreshard {

namespace {

constexpr std::size_t kShortFrameBytes = 1024;
constexpr std::uint32_t kFewBoxes = 8;

// The cache counts lengths, and the room that the encoder leaves is longer than a short frame.
Bytes sealFrame(const Frame& frame)
{
    Bytes sealed = encodeFrame(frame);
    if (sealed.size() < kShortFrameBytes) sealed.shrink_to_fit();
    return sealed;
}

// The index of short frames takes half as much memory as they take of the disk. Many boxes keep
// that for one segment's worth together; beyond it, a segment is read back when it is full.
bool outgrowsMemory(const BoxStore::Options& options, JournalPosition at, std::size_t frameBytes)
{
    return options.boxes > kFewBoxes && frameBytes < kShortFrameBytes
           && at.position > options.segmentBytesMax / options.boxes;
}

void addToIndex(Box& box, const BoxFrame& one, const FramePlace& place)
{
    if (!box.indexWhole) return;
    if (one.indexed.offsets.empty())
        return box.index.add(one.frame.header, place, one.frame.records);
    box.index.add(one.frame.header, place, one.indexed);
}

std::uint64_t segmentBytesFor(const BoxStore::Options& options)
{
    if (options.retainBytes == 0) return options.segmentBytesMax;
    // Retention removes whole segments, so a box keeps its share of the history only to within one
    // segment: they are made small.
    const std::uint64_t part =
        options.retainBytes / (std::uint64_t{BoxStore::kRetainedParts} * options.boxes);
    return std::min(options.segmentBytesMax, std::max(part, BoxStore::kRetainedSegmentMin));
}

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
                                 + " was durable and is not whole any more: the end of " + files
                                 + " is missing: restore the file from a copy"};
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

// `builder` is null where the index is to be made from the segment.
Bytes indexOf(const IndexedSegment& segment, SegmentIndexBuilder* builder)
{
    crashPoint("box.seal");
    if (builder != nullptr) return builder->build(segment.bytes()).encode();
    // Without an index the next start looks into the segment again.
    const Result<IndexedSegment::Scanned> scanned = segment.scan();
    return scanned.ok() ? scanned->index.encode() : Bytes{};
}

}  // namespace

Result<std::unique_ptr<BoxStore>> BoxStore::open(Env& env, Options options)
{
    options.segmentBytesMax = segmentBytesFor(options);
    std::unique_ptr<BoxStore> store(new BoxStore(env, std::move(options)));
    std::vector<FrameEntry> found;
    for (std::uint32_t i = 0; i < store->options_.boxes; ++i) {
        FS_TRY_STATUS(
            store->openBox(BoxId{i}, found).during("open buffer box " + std::to_string(i)));
    }
    FS_TRY_STATUS(store->cutTornBatches(found));
    FS_TRY_STATUS(store->adopt(std::move(found)));
    store->shrinkSealed();
    return store;
}

Status BoxStore::openBox(BoxId id, std::vector<FrameEntry>& found)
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

Status BoxStore::noteScanned(BoxId id, JournalPosition at, BytesView envelope,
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

Status BoxStore::cutTornBatches(std::vector<FrameEntry>& found)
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
    lastBatch_ = durableBatch_ = whole;
    return {};
}

Status BoxStore::cutBox(BoxId id, JournalPosition at)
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

Status BoxStore::adoptNewest(const std::vector<const FrameEntry*>& kept)
{
    const FrameEntry& newest = *kept.back();  // by batch, shard and n: it alone has the cursor
    Box& box = boxes_[newest.place.box];
    FS_TRY(const Bytes sealed, box.journal->read(startOf(newest.place), newest.place.size));
    FS_TRY(const FrameHeader header, decodeFrameHeader(sealed));
    source_ = header.sourceAfter;
    lastBatchFound_ = lastBatches(kept);
    if (mutant(Mutant::kLoseSourcePosition)) source_.byte = 0;
    return {};
}

Status BoxStore::adopt(std::vector<FrameEntry> found)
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
                             + std::to_string(place.position) + " holds frame "
                             + std::to_string(frame->n) + " of shard "
                             + std::to_string(frame->shard.value)
                             + " twice or out of order: files of different runs are mixed: restore "
                               "the data directory from a copy"};
        }
        core_.add(*frame);
    }
    core_.batchesDurable(durableBatch_);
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

Status BoxStore::sealIndex(BoxId id, std::uint64_t segment, const SegmentIndex& index)
{
    crashPoint("box.seal");
    const std::string directory = options_.directory + "/" + std::to_string(id.value);
    return env_.disk.writeWhole(indexPath(directory, segment), index.encode());
}

Status BoxStore::append(std::vector<BoxFrame> frames, File::Done done)
{
    FS_CHECK(!frames.empty());
    FS_CHECK(batchesInFlight() < kBatchesInFlightMax);
    const std::uint64_t batch = ++lastBatch_;
    std::map<BoxId, Pieces> writes;
    std::map<BoxId, std::vector<std::pair<std::size_t, std::uint64_t>>>
        places;  // frame index, offset in the write
    Pieces sealed(frames.size());
    std::map<BoxId, std::size_t> sizes;
    for (std::size_t i = 0; i < frames.size(); ++i) {
        FrameHeader& header = frames[i].frame.header;
        header.batch = batch;
        header.part = static_cast<std::uint32_t>(i);
        header.parts = static_cast<std::uint32_t>(frames.size());
        sealed[i] = sealFrame(frames[i].frame);
        const BoxId box = frames[i].box;
        places[box].emplace_back(i, sizes[box]);
        sizes[box] += sealed[i].size();
        writes[box].push_back(sealed[i]);
    }
    pending_.push_back({batch, writes.size(), std::move(done), Status{}});
    std::vector<FrameEntry> entries(frames.size());
    for (auto& [id, write] : writes) {
        Box& box = boxes_.at(id);
        const auto finished =
            lifetime_.guard([this, batch](const Status& status) { partDone(batch, status); });
        FS_TRY(const JournalPosition at, box.journal->append(std::move(write), finished));
        if (box.indexSegment != at.segment) {
            if (box.indexSegment != 0) {
                const std::uint64_t bytes = box.journal->segmentBytes().at(box.indexSegment);
                seals_.push_back({id, box.indexSegment, batch, bytes, nullptr});
                if (box.indexWhole)
                    seals_.back().index =
                        std::make_shared<SegmentIndexBuilder>(std::move(box.index));
            }
            box.beginIndex(at.segment, true);
        }
        if (box.indexWhole && outgrowsMemory(options_, at, sizes[id] / places[id].size()))
            box.beginIndex(at.segment, false);
        box.lastBatchOf[at.segment] = batch;
        for (const auto& [i, offset] : places[id]) {
            const Frame& frame = frames[i].frame;
            const FramePlace place{id, at.segment, at.position + offset, sealed[i].size()};
            addToIndex(box, frames[i], place);
            entries[i] = entryOf(frame.header, place);
        }
    }
    for (std::size_t i = 0; i < entries.size(); ++i) {
        core_.add(entries[i]);
        cache_.add(entries[i].shard, entries[i].n, std::move(sealed[i]));
    }
    return {};
}

void BoxStore::partDone(std::uint64_t batch, const Status& status)
{
    for (PendingBatch& pending : pending_) {
        if (pending.batch != batch) continue;
        --pending.missing;
        if (!status.ok()) pending.status = status;
    }
    finishBatches();
}

void BoxStore::finishBatches()
{
    // Batches are acknowledged in order: each only when every batch before it is durable too.
    while (!pending_.empty() && pending_.front().missing == 0) {
        PendingBatch finished = std::move(pending_.front());
        pending_.pop_front();
        if (broken_.ok()) broken_ = finished.status;
        if (!broken_.ok()) {
            finished.done(broken_);  // every batch behind the first that failed fails too
            continue;
        }
        durableBatch_ = finished.batch;
        for (auto& [id, box] : boxes_) {
            if (options_.syncEvery.count() == 0) box.journal->setDurableBatch(durableBatch_);
        }
        core_.batchesDurable(finished.batch);
        finished.done(Status{});
    }
    writeSeals();
}

void BoxStore::writeSeals()
{
    std::vector<PendingSeal> waiting;
    for (PendingSeal& seal : seals_) {
        if (seal.nextBatch > durableBatch_) {
            waiting.push_back(std::move(seal));
            continue;
        }
        ++indexesUnderWay_;
        const std::string& directory = boxes_.at(seal.box).journal->directory();
        const std::string path = indexPath(directory, seal.segment);
        const IndexedSegment segment(env_.disk, directory, seal.box,
                                     {seal.segment, seal.segmentBytes, {}});
        auto make = [index = std::move(seal.index), segment] {
            return indexOf(segment, index.get());
        };
        auto done = [this, box = seal.box, segment = seal.segment, path](const Status&) {
            indexWritten(box, segment, path);
        };
        env_.disk.writeWholeLater(path, std::move(make), env_.strand,
                                  lifetime_.guard(std::move(done)));
    }
    seals_ = std::move(waiting);
}

// A failure is not fatal: a segment without an index is scanned at the next start.
void BoxStore::indexWritten(BoxId id, std::uint64_t segment, const std::string& path)
{
    --indexesUnderWay_;
    const Journal& journal = *boxes_.at(id).journal;
    if (!journal.segmentBytes().contains(segment)) {
        // Retention has taken the segment away meanwhile.
        static_cast<void>(env_.disk.remove(path));
    } else if (options_.compress) {
        env_.disk.shrink(journal.pathOf(segment));
    }
}

// What an earlier run has sealed and not compressed. Torn batches are cut off by now, so that no
// sealed segment will be written to again.
void BoxStore::shrinkSealed()
{
    if (!options_.compress) return;
    for (const auto& [id, box] : boxes_) {
        for (const auto& [segment, bytes] : box.journal->segmentBytes()) {
            if (segment != box.journal->currentSegment())
                env_.disk.shrink(box.journal->pathOf(segment));
        }
    }
}

Result<SharedBytes> BoxStore::read(const FrameEntry& frame)
{
    if (const SharedBytes* cached = cache_.find(frame.shard, frame.n)) return *cached;
    FS_TRY(Bytes sealed,
           boxes_.at(frame.place.box).journal->read(startOf(frame.place), frame.place.size));
    return SharedBytes(std::move(sealed));
}

void BoxStore::truncate(ShardId shard, FrameNo n)
{
    core_.truncate(shard, n);
    retention_.apply(durableBatch_);
}

void BoxStore::startBehind(ShardId shard, FrameNo n) { core_.startBehind(shard, n); }

Status BoxStore::findTruncated(ShardId shard, FrameNo fromN, std::map<FrameNo, FrameEntry>& found)
{
    const FrameNo first = core_.firstRetained(shard);
    const auto take = [&](const SegmentIndex& index) {
        for (const FrameEntry& frame : index.frames()) {
            if (frame.shard == shard && frame.n >= fromN && frame.n < first) found[frame.n] = frame;
        }
    };
    for (const auto& [id, box] : boxes_) {
        const std::string& directory = box.journal->directory();
        for (const auto& [segment, bytes] : box.journal->segmentBytes()) {
            const IndexedSegment indexed(env_.disk, directory, id, {segment, bytes, {}});
            if (const Result<SegmentIndex> index = indexed.read(); index.ok()) {
                take(*index);
                continue;
            }
            // The end of the current segment may be half written; truncated frames lie before it.
            const Result<IndexedSegment::Scanned> scanned = indexed.scan();
            if (scanned.ok()) {
                take(scanned->index);
            } else if (scanned.error().code != Errc::kNotFound) {
                return scanned.error();
            }
        }
    }
    return {};
}

Result<BoxStore::Missing> BoxStore::retainFrom(ShardId shard, FrameNo fromN, bool dryRun)
{
    std::map<FrameNo, FrameEntry> found;
    const FrameNo first = core_.firstRetained(shard);
    if (fromN < first) FS_TRY_STATUS(findTruncated(shard, fromN, found));
    std::vector<FrameEntry> frames;
    for (FrameNo n = fromN; n < first; ++n) {
        const auto frame = found.find(n);
        if (frame == found.end()) {
            const auto next = found.upper_bound(n);
            return Missing{n, next == found.end() ? first - 1 : next->first - 1};
        }
        frames.push_back(frame->second);
    }
    if (dryRun) return Missing{};
    core_.retainAgain(shard, frames);
    core_.savedOnly(shard, fromN - 1);
    return Missing{};
}

std::uint64_t BoxStore::diskBytes() const
{
    std::uint64_t total = 0;
    for (const auto& [id, box] : boxes_)
        total += box.journal->totalBytes();
    return total;
}

Status BoxStore::filesThere() const
{
    for (const auto& [id, box] : boxes_)
        FS_TRY_STATUS(box.journal->filesThere());
    return {};
}

bool BoxStore::waitingForSpace() const
{
    return std::any_of(boxes_.begin(), boxes_.end(),
                       [](const auto& box) { return box.second.journal->waiting(); });
}

}  // namespace foreshard
