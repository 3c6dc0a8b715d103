#pragma once
// The segments of all buffer boxes, each known by its summary. Frame entries are loaded on demand,
// one segment per box at a time, so memory does not grow with the number of frames. Loading fails
// with kNotFound if retention has deleted the segment meanwhile.
#include "engine/storage/box/indexed_segment.h"

#include <functional>
#include <memory>
#include <span>
#include <tuple>

namespace foreshard {

struct CatalogSegment {
    BoxId box;
    SegmentFile file;
    SegmentSummary summary = {};
    std::shared_ptr<const FrameList> frames = {};  // null: they are in the index file
    bool isExpired = false;                        // see expired_rows.h

    void setFrames(FrameList list);
};

// Stream order: by batch, shard and frame number.
inline bool precedesInStream(const FrameEntry& a, const FrameEntry& b)
{
    return std::tie(a.batch, a.shard, a.n) < std::tie(b.batch, b.shard, b.n);
}

class BoxCatalog {
public:
    // Selects the segments to load; an empty filter selects all.
    using Filter = std::function<bool(const CatalogSegment&)>;
    // Returns whether to continue.
    using BatchVisitor = std::function<Result<bool>(std::span<const FrameEntry>)>;
    // Gives the last frame of a shard that is not wanted.
    using Floor = std::function<FrameNo(ShardId)>;

    static Filter withBatches(std::uint64_t first, std::uint64_t last);
    static Filter withOffsets(Offset from, Offset to);
    static Filter withFramesAfter(Floor floor);

    // `directory` contains the boxes. Borrows the disk.
    BoxCatalog(Disk& disk, std::string directory) : disk_(&disk), directory_(std::move(directory))
    {
    }

    // REQUIRES: in order of box and segment number.
    void add(CatalogSegment segment) { segments_.push_back(std::move(segment)); }
    Status dropBatchesAfter(std::uint64_t batch);
    // From now on, a deleted segment has no frames and is no error.
    void skipDeletedSegments() { skipsDeleted_ = true; }

    const std::vector<CatalogSegment>& segments() const { return segments_; }
    IndexedSegment filesOf(const CatalogSegment& segment) const;
    Result<std::shared_ptr<const FrameList>> framesOf(const CatalogSegment& segment) const;
    std::uint64_t firstBatch() const;  // UINT64_MAX without frames
    std::uint64_t lastBatch() const;   // 0 without frames

    // Segment by segment.
    Status forEachFrame(const Filter& filter,
                        const std::function<void(const FrameEntry&)>& visit) const;
    // These use stream order.
    Status forEachInOrder(const Filter& filter,
                          const std::function<Status(const FrameEntry&)>& visit) const;
    Status forEachBatch(const Filter& filter, const BatchVisitor& visit) const;
    Result<std::vector<FrameEntry>> framesOfBatches(std::uint64_t first, std::uint64_t last) const;
    Result<std::vector<FrameEntry>> framesAfter(const Floor& floor) const;

private:
    Result<std::vector<FrameEntry>> collect(
        const Filter& filter, const std::function<bool(const FrameEntry&)>& wanted) const;

    Disk* disk_;
    std::string directory_;
    std::vector<CatalogSegment> segments_;
    bool skipsDeleted_ = false;
};

}  // namespace foreshard
