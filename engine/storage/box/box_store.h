#pragma once
// BoxStore keeps the buffer boxes of one edge on disk: one journal of frames per downstream node,
// all shards of that node multiplexed in it. The edge writes batches that span boxes; a batch
// counts only when all its parts are durable, so after a crash every box is cut back to the last
// whole batch and the source goes on exactly behind it. Lives on the edge's strand.
#include "engine/storage/box/box.h"
#include "engine/storage/box/box_core.h"
#include "engine/storage/box/box_frame.h"
#include "engine/storage/box/box_retention.h"
#include "engine/storage/box/frame_cache.h"
#include "engine/storage/box/frame_search.h"
#include "engine/storage/box/whole_batches.h"
#include "engine/storage/correlation/segment_index.h"
#include "engine/common/env/env.h"
#include "engine/storage/journal/journal.h"
#include "engine/common/model/rows/frame.h"
#include "engine/common/wire/linked_frame.h"

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class BoxStore {
public:
    static constexpr std::uint32_t kRetainedParts = 32;  // segments of a box, about
    static constexpr std::uint64_t kRetainedSegmentMin = 64U << 10U;

    struct Options {
        std::string directory;  // ".../box"
        std::uint32_t boxes = 1;
        std::uint64_t segmentBytesMax = 64ULL << 20U;
        // History kept behind truncation: sealed segments go, the oldest of all boxes first, as
        // soon as one of the two limits is passed. What recovery needs is never touched; the boxes
        // may pass the limit up to twice while the oldest is needed. With a limit segments are
        // smaller.
        std::uint64_t retainBytes = 0;           // of all boxes; 0: no limit
        std::chrono::milliseconds retainAge{0};  // of a segment's newest frame; 0: no limit
        std::chrono::milliseconds derivedAge{0};  // see BoxRetention::Limits
        std::uint64_t cacheBytesMax = 64ULL << 20U;
        Nanos syncEvery{0};     // see Journal::Options; not 0: no batch is said to be durable
        bool compress = false;  // sealed segments: see Disk::shrink()
        bool compacts = false;  // compresses those of short frames, which are mostly headers

        bool deletes() const
        {
            return retainBytes > 0 || retainAge.count() > 0 || derivedAge.count() > 0;
        }
    };
    using BoxFrame = foreshard::BoxFrame;

    // Gives the last frame of a shard that recovery does not need. core() gets the later frames and
    // the shard's newest one, or none at all for kAllFrames.
    using Truncated = std::function<FrameNo(ShardId)>;
    static constexpr FrameNo kAllFrames = UINT64_MAX;

    // Scans the boxes, cuts torn batches off and rebuilds missing segment indexes.
    static Result<std::unique_ptr<BoxStore>> open(Env& env, Options options,
                                                  const Truncated& truncated = {});

    // Where the source goes on: behind the records of the last whole batch.
    const SourcePosition& sourcePosition() const { return source_; }
    bool empty() const { return lastBatch_ == 0; }
    const BoxCore& core() const { return core_; }
    std::uint64_t batchesInFlight() const { return lastBatch_ - durableBatch_; }
    // Nothing of it is on its way to the disk, or to a second copy.
    bool atRest() const { return span().counted == lastBatch_ && indexesUnderWay_ == 0; }
    struct Span {
        std::uint64_t wholeFrom = 1;  // older batches have lost parts to retention
        std::uint64_t counted = 0;    // the newest that is durable, in both copies if there are two
        std::uint64_t last = 0;       // the newest that was appended
    };
    Span span() const;

    // From now on each batch is also given to `send`, and is durable for core() and for `done` only
    // when copied() has named it or a later one, too. REQUIRES: atRest().
    using Send = std::function<void(std::uint64_t batch, std::vector<SealedFrame>)>;
    void copyTo(Send send);
    void copied(std::uint64_t batch);
    // For boxes that are the copy of others; core() learns nothing of it. Empty boxes may begin
    // with any batch. REQUIRES: as append(), and `batch` is the next one.
    Status appendSealed(std::uint64_t batch, const std::vector<SealedFrame>& frames,
                        File::Done done);
    // Their retention: see BoxRetention::dropBefore().
    void dropBefore(std::uint64_t batch) { retention_.dropBefore(batch); }

    // Appends a batch; `done` runs when it and every batch before it are durable, or have failed.
    // REQUIRES: frames is not empty, n of each follows lastAppended, batchesInFlight() < max.
    Status append(std::vector<BoxFrame> frames, File::Done done);
    // The sealed frame, never compressed, from memory or disk. REQUIRES: core().find() knows it.
    Result<SharedBytes> read(const FrameEntry& frame);
    // The frames of the newest whole batch that open() found, and of the newest with records.
    const std::vector<FrameEntry>& lastBatchFound() const { return lastBatchFound_; }
    void truncate(ShardId shard, FrameNo n);
    void saved(ShardId shard, FrameNo n) { core_.saved(shard, n); }
    // Frames first..last; first is 0 when there are none.
    struct Missing {
        FrameNo first = 0;
        FrameNo last = 0;
    };
    // Retains the shard's frames from `fromN` on again, truncated or not, for a shard that is set
    // back to a checkpoint at `fromN - 1`. When frames of them are gone, their first run is
    // returned and nothing is retained. With `dryRun` nothing is retained either way. kCorrupt
    // names file and offset. `found`: what a FrameSearch from `fromN` on has found already.
    Result<Missing> retainFrom(ShardId shard, FrameNo fromN, bool dryRun, FoundFrames found = {});
    const Boxes& boxes() const { return boxes_; }
    BoxRetention& retention() { return retention_; }
    // See BoxCore: a shard whose frames are all gone starts behind its checkpoint.
    void startBehind(ShardId shard, FrameNo n);
    FrameCache& cache() { return cache_; }
    // Removes what the retention no longer covers. To be called now and then: age passes by itself.
    void applyRetention();
    // kCorrupt names a segment that was removed, moved or cut since it was written.
    Status filesThere() const;
    // The disk is full, and batches wait until there is room.
    bool waitingForSpace() const;

private:
    struct PendingBatch {
        std::uint64_t batch = 0;
        std::size_t missing = 0;
        File::Done done;
        Status status;
    };
    struct SecondCopy {
        Send send;
        std::uint64_t batch = 0;            // the newest that it has
        std::deque<PendingBatch> awaiting;  // on the disk here, and not there yet
    };
    struct PendingSeal {
        BoxId box;
        std::uint64_t segment = 0;
        // The first batch of the next segment. Once it is durable, this segment is durable too, and
        // its index may be written.
        std::uint64_t nextBatch = 0;
        std::uint64_t segmentBytes = 0;
        std::shared_ptr<SegmentIndexBuilder> index;  // null: it is to be made from the segment
        bool shrinks = false;
    };

    BoxStore(Env& env, Options options) : env_(env), options_(std::move(options)) {}
    // One box's part of a batch.
    Result<JournalPosition> write(BoxId id, std::uint64_t batch, Pieces frames);
    // Age applies to whole segments, so a slow stream must not keep one open for long.
    void sealOldSegments();
    void finishCopied();
    void partDone(std::uint64_t batch, const Status& status);
    void finishBatches();
    void writeSeals();
    void indexWritten(BoxId id, std::uint64_t segment, const std::string& path, bool shrinks);

    Env& env_;
    Options options_;
    Lifetime lifetime_;
    BoxCore core_;
    Boxes boxes_;
    BoxRetention retention_{
        env_, core_, boxes_, {options_.retainBytes, options_.retainAge, options_.derivedAge}};
    SourcePosition source_;
    std::vector<FrameEntry> lastBatchFound_;
    std::uint64_t lastBatch_ = 0;
    std::uint64_t durableBatch_ = 0;
    std::deque<PendingBatch> pending_;
    SecondCopy copy_;
    Status broken_;  // why the first batch failed; every later batch fails with it
    std::vector<PendingSeal> seals_;
    std::size_t indexesUnderWay_ = 0;
    LinkedFrameReader links_;
    FrameCache cache_{options_.cacheBytesMax};
};

}  // namespace foreshard
