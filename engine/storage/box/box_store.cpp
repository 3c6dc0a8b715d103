#include "engine/storage/box/box_store.h"

#include "engine/common/base/crash_point.h"
#include "engine/storage/box/box_opening.h"
#include "engine/storage/box/indexed_segment.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/stage_mark.h"

#include <algorithm>

namespace foreshard {

namespace {

constexpr std::size_t kShortFrameBytes = 1024;
constexpr std::uint32_t kFewBoxes = 8;

// The cache counts lengths, and the room that the encoder leaves is longer than a short frame.
Bytes sealFrame(BoxFrame& one)
{
    if (!one.unsealed.empty()) return one.unsealed.seal(one.frame.header);
    Bytes sealed = encodeFrame(one.frame);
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

void addToIndex(Box& box, BoxFrame& one, const FramePlace& place)
{
    if (!box.indexWhole) return;
    if (one.indexed.distances.empty())
        return box.index.add(one.frame.header, place, one.frame.records);
    box.index.add(one.frame.header, place, std::move(one.indexed));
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

// A start scans the current segment of every box, at a cost that depends on the number of frames.
std::size_t segmentFramesFor(const BoxStore::Options& options)
{
    constexpr std::size_t kFramesOfAllBoxes = 1U << 18U;
    return kFramesOfAllBoxes / std::clamp(options.boxes, 4U, 16U);
}

std::vector<SealedFrame> sealedFrames(const std::vector<FrameEntry>& entries, const Pieces& sealed)
{
    std::vector<SealedFrame> frames;
    frames.reserve(entries.size());
    for (std::size_t i = 0; i < entries.size(); ++i)
        frames.push_back({entries[i].place.box, entries[i].shard, sealed[i]});
    return frames;
}

// `builder` is null where the index is to be made from the segment.
Bytes indexOf(const IndexedSegment& segment, SegmentIndexBuilder* builder)
{
    crashPoint("box.seal");
    if (builder != nullptr) return encodeIndexFile(builder->build(segment.bytes()));
    // Without an index the next start looks into the segment again.
    const Result<IndexedSegment::Scanned> scanned = segment.scan();
    return scanned.ok() ? encodeIndexFile(scanned->index) : Bytes{};
}

// What an earlier run has sealed and not compressed. Torn batches are cut off by now, so that no
// sealed segment will be written to again.
void shrinkSealed(Disk& disk, const Boxes& boxes, bool all)
{
    for (const auto& [id, box] : boxes) {
        for (const auto& [segment, bytes] : box.journal->segmentBytes()) {
            if (all ? segment != box.journal->currentSegment() : segment <= box.expiredThrough)
                disk.shrink(box.journal->pathOf(segment));
        }
    }
}

}  // namespace

Result<std::unique_ptr<BoxStore>> BoxStore::open(Env& env, Options options,
                                                 const Truncated& truncated)
{
    options.segmentBytesMax = segmentBytesFor(options);
    std::unique_ptr<BoxStore> store(new BoxStore(env, std::move(options)));
    FS_TRY(FoundBoxes found,
           openBoxes(env, store->options_, truncated, store->core_, store->boxes_));
    store->source_ = std::move(found.source);
    store->lastBatchFound_ = std::move(found.lastFrames);
    store->lastBatch_ = store->durableBatch_ = found.lastBatch;
    store->retention_.beginAt(found.wholeFrom);
    for (const auto& [shard, n] : found.deleted)
        store->retention_.noteDeleted(shard, n);
    shrinkSealed(env.disk, store->boxes_, store->options_.compress);
    return store;
}

Status BoxStore::append(std::vector<BoxFrame> frames, File::Done done)
{
    FS_CHECK(!frames.empty());
    FS_CHECK(batchesInFlight() < kBatchesInFlightMax);
    const std::uint64_t batch = ++lastBatch_;
    std::map<BoxId, Pieces> writes;
    std::map<BoxId, std::vector<std::pair<std::size_t, std::uint64_t>>>
        places;                    // frame index, offset in the write
    Pieces sealed(frames.size());  // as nodes receive them
    Pieces stored(frames.size());
    std::map<BoxId, std::size_t> sizes;
    for (std::size_t i = 0; i < frames.size(); ++i) {
        FrameHeader& header = frames[i].frame.header;
        header.batch = batch;
        header.part = static_cast<std::uint32_t>(i);
        header.parts = static_cast<std::uint32_t>(frames.size());
        sealed[i] = sealFrame(frames[i]);
        // A node that joined after the start shares a box. A linked frame follows the batch's
        // source frames, which come first.
        const bool isLinked = !frames[i].linked.empty();
        const BoxId box{frames[isLinked ? 0 : i].box.value % options_.boxes};
        Bytes shorter =
            isLinked ? sealLinkedFrame(std::move(frames[i].linked), header, sealed[i], sizes[box])
                     : frames[i].unsealed.sealCompressed(header);
        stored[i] = shorter.empty() ? sealed[i] : SharedBytes(std::move(shorter));
        places[box].emplace_back(i, sizes[box]);
        sizes[box] += stored[i].size();
        writes[box].push_back(stored[i]);
    }
    pending_.push_back({batch, writes.size(), std::move(done), Status{}});
    std::vector<FrameEntry> entries(frames.size());
    for (auto& [id, pieces] : writes) {
        Box& box = boxes_.at(id);
        FS_TRY(const JournalPosition at, write(id, batch, std::move(pieces)));
        if (box.indexWhole && outgrowsMemory(options_, at, sizes[id] / places[id].size()))
            box.beginIndex(at.segment, false);
        for (const auto& [i, offset] : places[id]) {
            const Frame& frame = frames[i].frame;
            const FramePlace place{id, at.segment, at.position + offset, stored[i].size()};
            addToIndex(box, frames[i], place);
            entries[i] = entryOf(frame.header, place);
            box.unindexed[at.segment].add(entries[i]);
        }
    }
    if (copy_.send) copy_.send(batch, sealedFrames(entries, stored));
    for (std::size_t i = 0; i < entries.size(); ++i) {
        core_.add(entries[i]);
        cache_.add(entries[i].shard, entries[i].n, std::move(sealed[i]));
    }
    return {};
}

Result<JournalPosition> BoxStore::write(BoxId id, std::uint64_t batch, Pieces frames)
{
    Box& box = boxes_.at(id);
    const auto finished =
        lifetime_.guard([this, batch](const Status& status) { partDone(batch, status); });
    if (box.framesInSegment >= segmentFramesFor(options_)) box.journal->rotate();
    const std::size_t count = frames.size();
    FS_TRY(const JournalPosition at, box.journal->append(std::move(frames), finished));
    if (box.indexSegment != at.segment) {
        if (box.indexSegment != 0) {
            const std::uint64_t bytes = box.journal->segmentBytes().at(box.indexSegment);
            const bool isSparse = bytes <= box.framesInSegment * kCompactedFrameBytes;
            seals_.push_back({id, box.indexSegment, batch, bytes, nullptr,
                              options_.compress || (options_.compacts && isSparse)});
            if (box.indexWhole)
                seals_.back().index = std::make_shared<SegmentIndexBuilder>(std::move(box.index));
        }
        box.beginIndex(at.segment, true);
        box.framesInSegment = 0;
        box.segmentSinceMs = 0;
    }
    box.framesInSegment += count;
    box.lastBatchOf[at.segment] = batch;
    return at;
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
        if (copy_.send) {
            copy_.awaiting.push_back(std::move(finished));
            finishCopied();
            continue;
        }
        core_.batchesDurable(finished.batch);
        finished.done(Status{});
    }
    writeSeals();
}

BoxStore::Span BoxStore::span() const
{
    const std::uint64_t counted =
        copy_.awaiting.empty() ? durableBatch_ : copy_.awaiting.front().batch - 1;
    return {retention_.wholeFrom(), counted, lastBatch_};
}

void BoxStore::copyTo(Send send)
{
    FS_CHECK(batchesInFlight() == 0);
    copy_ = {std::move(send), lastBatch_, {}};
}

void BoxStore::copied(std::uint64_t batch)
{
    FS_CHECK(batch <= lastBatch_);
    copy_.batch = std::max(copy_.batch, batch);
    finishCopied();
}

void BoxStore::finishCopied()
{
    while (!copy_.awaiting.empty() && copy_.awaiting.front().batch <= copy_.batch) {
        const PendingBatch finished = std::move(copy_.awaiting.front());
        copy_.awaiting.pop_front();
        core_.batchesDurable(finished.batch);
        finished.done(Status{});
    }
}

Status BoxStore::appendSealed(std::uint64_t batch, const std::vector<SealedFrame>& frames,
                              File::Done done)
{
    FS_CHECK(!frames.empty() && batchesInFlight() < kBatchesInFlightMax);
    if (empty()) {
        lastBatch_ = durableBatch_ = batch - 1;
        retention_.beginAt(batch);
    }
    FS_CHECK(batch == lastBatch_ + 1);
    lastBatch_ = batch;
    std::map<BoxId, Pieces> writes;
    for (const SealedFrame& frame : frames)
        writes[frame.box].push_back(frame.bytes);
    pending_.push_back({batch, writes.size(), std::move(done), Status{}});
    for (auto& [id, pieces] : writes) {
        const Result<JournalPosition> at = write(id, batch, std::move(pieces));
        if (!at.ok()) return at.error();
        Box& box = boxes_.at(id);
        // Its index is made from the segment when that is full.
        if (box.indexWhole) box.beginIndex(at->segment, false);
    }
    return {};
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
        auto done = [this, box = seal.box, segment = seal.segment, path, shrinks = seal.shrinks](
                        const Status&) { indexWritten(box, segment, path, shrinks); };
        env_.disk.writeWholeLater(path, std::move(make), env_.strand,
                                  lifetime_.guard(std::move(done)));
    }
    seals_ = std::move(waiting);
}

// A failure is not fatal: a segment without an index is scanned at the next start.
void BoxStore::indexWritten(BoxId id, std::uint64_t segment, const std::string& path, bool shrinks)
{
    --indexesUnderWay_;
    boxes_.at(id).unindexed.erase(segment);
    const Journal& journal = *boxes_.at(id).journal;
    if (!journal.segmentBytes().contains(segment)) {
        // Retention has taken the segment away meanwhile.
        static_cast<void>(env_.disk.remove(path));
    } else if (shrinks) {
        env_.disk.shrink(journal.pathOf(segment));
    }
}

Result<SharedBytes> BoxStore::read(const FrameEntry& frame)
{
    if (const SharedBytes* cached = cache_.find(frame.shard, frame.n)) return *cached;
    Journal& journal = *boxes_.at(frame.place.box).journal;
    FS_TRY(Bytes stored, journal.read(startOf(frame.place), frame.place.size));
    const auto readAt = [&](std::uint64_t position, std::size_t length) {
        return journal.readBytes({frame.place.segment, position}, length);
    };
    FS_TRY(stored, links_.resolve(std::move(stored), frame.place.position, readAt)
                       .during("read " + journal.pathOf(frame.place.segment)));
    FS_TRY(Bytes sealed, expandFrame(std::move(stored)));
    if (isExpiredStageFrame(BytesView(sealed).substr(kEnvelopeHeadBytes + sizeof(std::uint64_t))))
        return Error{Errc::kGap,
                     nameOf(frame.shard) + " cannot replay frame " + std::to_string(frame.n)
                         + ": --retain-derived has deleted its rows: run with --reprocess"};
    return SharedBytes(std::move(sealed));
}

void BoxStore::truncate(ShardId shard, FrameNo n)
{
    core_.truncate(shard, n);
    applyRetention();
}

void BoxStore::applyRetention()
{
    if (options_.retainAge.count() > 0) sealOldSegments();
    retention_.apply(span().counted);
}

void BoxStore::sealOldSegments()
{
    constexpr std::int64_t kSegmentsPerAge = 8;
    const WallMillis now = env_.strand.wallNow();
    for (auto& [id, box] : boxes_) {
        if (box.framesInSegment == 0) continue;
        if (box.segmentSinceMs == 0 || box.segmentSinceMs > now) box.segmentSinceMs = now;
        if (now - box.segmentSinceMs <= options_.retainAge.count() / kSegmentsPerAge) continue;
        box.journal->rotate();
        // A box without new frames gets an empty append. The next batch reports a failure.
        if (pending_.empty() && options_.syncEvery.count() == 0 && write(id, lastBatch_, {}).ok())
            writeSeals();
    }
}

void BoxStore::startBehind(ShardId shard, FrameNo n)
{
    core_.startBehind(shard, n);
    retention_.noteDeleted(shard, n);
}

Result<BoxStore::Missing> BoxStore::retainFrom(ShardId shard, FrameNo fromN, bool dryRun,
                                               FoundFrames found)
{
    // Truncation and retention may have advanced since `found` was made.
    const FrameNo first = core_.firstRetained(shard);
    const FrameNo rest = found.empty() ? fromN : found.rbegin()->first + 1;
    FS_TRY(FoundFrames later, findStoredFrames(env_.disk, boxes_, shard, rest, first));
    found.merge(later);
    std::vector<FrameEntry> frames;
    frames.reserve(found.size());
    FrameNo next = fromN;
    for (const auto& [n, frame] : found) {
        if (n >= first) break;
        if (!boxes_.at(frame.place.box).lastBatchOf.contains(frame.place.segment)) continue;
        if (n != next) return Missing{next, n - 1};
        frames.push_back(frame);
        ++next;
    }
    if (next < first) return Missing{next, first - 1};
    // Expired stage frames are still listed.
    if (const FrameNo deleted = retention_.deletedN(shard); fromN <= deleted && fromN < first)
        return Missing{fromN, deleted};
    if (dryRun) return Missing{};
    core_.retainAgain(shard, frames);
    core_.savedOnly(shard, fromN - 1);
    return Missing{};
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
