#include "engine/storage/box/box_retention.h"

#include "engine/storage/box/expired_rows.h"
#include "engine/storage/box/indexed_segment.h"
#include "engine/storage/box/whole_batches.h"
#include "engine/common/wire/codec.h"

#include <algorithm>

namespace foreshard {
namespace {

std::uint64_t oldestOf(const Box& box) { return box.journal->segmentBytes().begin()->first; }

// Empty if the segment is unreadable; a restore then finds out which frames are missing.
std::vector<FrameRun> runsOf(Disk& disk, BoxId id, const Box& box, std::uint64_t segment)
{
    const std::uint64_t bytes = box.journal->segmentBytes().at(segment);
    if (const auto recent = box.unindexed.find(segment); recent != box.unindexed.end())
        return summarize(recent->second).runs;
    const IndexedSegment files(disk, box.journal->directory(), id, {segment, bytes, {}});
    if (const Result<SegmentSummary> summary = files.readSummary(); summary.ok())
        return summary->runs;
    const Result<FrameList> frames = files.frames();
    return frames.ok() ? summarize(*frames).runs : std::vector<FrameRun>{};
}

}  // namespace

bool BoxRetention::mayGo(BoxId id, std::uint64_t segment) const
{
    const Box& box = boxes_.at(id);
    if (segment == box.journal->currentSegment() || core_.retainedFrames(id, segment) > 0)
        return false;
    if (rewriting_ == id && segment == box.rewrittenThrough) return false;
    const auto last = box.lastBatchOf.find(segment);
    if (last == box.lastBatchOf.end()) return true;
    return last->second + kBatchesKept <= durableBatch_ && last->second < heldBatch_;
}

WallMillis BoxRetention::newestFrameOf(BoxId id, std::uint64_t segment) const
{
    Journal& journal = *boxes_.at(id).journal;
    const std::uint64_t length = journal.segmentBytes().at(segment);
    const Result<SegmentIndex> index =
        IndexedSegment(env_.disk, journal.directory(), id, {segment, length, {}}).read();
    if (!index.ok() || index->frames().empty()) return 0;
    const FramePlace& last = index->frames().back().place;
    const Result<Bytes> sealed = journal.read(startOf(last), last.size);
    if (!sealed.ok()) return 0;
    const Result<FrameHeader> header = decodeFrameHeader(*sealed);
    return header.ok() ? header->wallMs : 0;
}

bool BoxRetention::isTooOld(BoxId id, std::uint64_t segment, std::chrono::milliseconds age)
{
    if (age.count() == 0) return false;
    Box& box = boxes_.at(id);
    WallMillis& newest = box.newestOf[segment];
    if (newest == 0) newest = newestFrameOf(id, segment);
    // A segment whose age is not known stays.
    return newest != 0 && env_.strand.wallNow() - newest > age.count();
}

void BoxRetention::apply(std::uint64_t durableBatch)
{
    durableBatch_ = durableBatch;
    if (limits_.bytes == 0 && limits_.age.count() == 0 && limits_.derivedAge.count() == 0) return;
    heldBatch_ = holds_.oldestBatch();
    for (auto& [id, box] : boxes_) {
        while (mayGo(id, oldestOf(box)) && isTooOld(id, oldestOf(box), limits_.age)) {
            if (!expireOldest(id)) return;  // the next call of apply() tries again
        }
    }
    for (std::uint64_t total = diskBytes(); limits_.bytes > 0 && total > limits_.bytes;
         total = diskBytes()) {
        const std::optional<BoxId> next = nextToGo(total > 2 * limits_.bytes);
        if (!next || !expireOldest(*next)) break;
    }
    if (limits_.derivedAge.count() > 0 && !rewriting_) expireDerived();
}

void BoxRetention::expireDerived()
{
    for (auto& [id, box] : boxes_) {
        const std::uint64_t segment = std::max(box.rewrittenThrough + 1, oldestOf(box));
        if (!mayGo(id, segment) || !isTooOld(id, segment, limits_.derivedAge)) continue;
        const std::string& directory = box.journal->directory();
        if (!writeExpiredThrough(env_.disk, directory, segment).ok()) return;
        for (const FrameRun& run : runsOf(env_.disk, id, box, segment))
            if (run.records == 0) noteDeleted(run.shard, run.last);
        box.expiredThrough = box.rewrittenThrough = segment;
        rewriting_ = id;
        // A damaged segment stays as it is, for `verify` to report.
        auto make = [&disk = env_.disk, directory, segment] {
            Result<Bytes> content = expireStageFrames(disk, directory, segment);
            return content.ok() ? std::move(*content) : Bytes{};
        };
        const std::string path = box.journal->pathOf(segment);
        auto done = [this, &rewritten = box.rewrittenThrough, path](const Status& status) {
            rewriting_.reset();
            if (!status.ok()) {
                --rewritten;  // the next call of apply() tries again
                return;
            }
            env_.disk.shrink(path);
            apply(durableBatch_);
        };
        return env_.disk.writeWholeLater(path, std::move(make), env_.strand,
                                         lifetime_.guard(std::move(done)));
    }
}

void BoxRetention::dropBefore(std::uint64_t batch)
{
    for (auto& [id, box] : boxes_) {
        while (oldestOf(box) != box.journal->currentSegment()) {
            const auto last = box.lastBatchOf.find(oldestOf(box));
            if (last != box.lastBatchOf.end() && last->second >= batch) break;
            if (!removeOldest(box)) return;
        }
    }
}

FrameNo BoxRetention::deletedN(ShardId shard) const
{
    const auto found = deleted_.find(shard);
    return found == deleted_.end() ? 0 : found->second;
}

void BoxRetention::noteDeleted(ShardId shard, FrameNo n)
{
    if (n > deletedN(shard)) deleted_[shard] = n;
}

bool BoxRetention::expireOldest(BoxId id)
{
    Box& box = boxes_.at(id);
    const std::vector<FrameRun> runs = runsOf(env_.disk, id, box, oldestOf(box));
    if (!removeOldest(box)) return false;
    for (const FrameRun& run : runs)
        noteDeleted(run.shard, run.last);
    return true;
}

bool BoxRetention::removeOldest(Box& box)
{
    const std::uint64_t oldest = oldestOf(box);
    const std::string index = indexPath(box.journal->directory(), oldest);
    if (!env_.disk.remove(index).ok() || !box.journal->remove(oldest).ok()) return false;
    wholeFrom_ = std::max(wholeFrom_, box.lastBatchOf[oldest] + 1);
    box.lastBatchOf.erase(oldest);
    box.newestOf.erase(oldest);
    return true;
}

std::optional<BoxId> BoxRetention::nextToGo(bool passOver) const
{
    std::optional<BoxId> next;
    std::uint64_t oldest = 0;
    for (const auto& [id, box] : boxes_) {
        const std::uint64_t segment = oldestOf(box);
        if (segment == box.journal->currentSegment()) continue;
        if (passOver && !mayGo(id, segment)) continue;
        const auto last = box.lastBatchOf.find(segment);
        const std::uint64_t batch = last == box.lastBatchOf.end() ? 0 : last->second;
        if (next && batch >= oldest) continue;
        next = id;
        oldest = batch;
    }
    // While recovery needs the oldest segment, no other box loses a younger one in its place.
    return next && mayGo(*next, oldestOf(boxes_.at(*next))) ? next : std::nullopt;
}

std::uint64_t BoxRetention::diskBytes() const
{
    std::uint64_t total = 0;
    for (const auto& [id, box] : boxes_)
        total += box.journal->totalBytes();
    return total;
}

}  // namespace foreshard
