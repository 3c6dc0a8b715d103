#pragma once
// What a reader must know of a segment to decide whether it needs the frame entries.
// engine/storage/correlation/FORMAT.md gives the bytes. Pure.
#include "engine/common/base/result.h"
#include "engine/storage/box/frame_list.h"

#include <vector>

namespace foreshard {

// Consecutive frames of one shard in one epoch.
struct FrameRun {
    ShardId shard;
    Epoch epoch;
    FrameNo first = 0;
    FrameNo last = 0;
    std::uint64_t records = 0;
};

// Counts that show whether a range of write batches is complete.
struct BatchTally {
    std::uint64_t frames = 0;
    std::uint64_t batches = 0;         // counted by their first part
    std::uint64_t declaredFrames = 0;  // by those parts

    void add(const FrameEntry& frame);
    void add(const BatchTally& other);
};

struct SegmentSummary {
    BatchTally tally;
    std::uint64_t frameBytes = 0;
    std::uint64_t firstBatch = UINT64_MAX;
    std::uint64_t lastBatch = 0;
    std::uint64_t lastBatchWithRecords = 0;
    Offset firstOffset = UINT64_MAX;
    Offset beginOffset = UINT64_MAX;  // the lowest beginOffsetOf()
    Offset endOffset = 0;
    std::vector<FrameRun> runs;

    bool overlapsBatches(std::uint64_t first, std::uint64_t last) const
    {
        return firstBatch <= last && lastBatch >= first;
    }
    // `to` is exclusive.
    bool overlapsOffsets(Offset from, Offset to) const
    {
        return firstOffset < to && endOffset > from;
    }
};

// A frame that only advances time follows the record that it names.
inline Offset beginOffsetOf(const FrameEntry& frame)
{
    return frame.firstOffset + (frame.records == 0 ? 1 : 0);
}

// Also true for a frame of shuffled rows before the first record, whose offset is 0 - 1.
inline bool beginsBefore(const FrameEntry& frame, Offset to) { return frame.firstOffset + 1 <= to; }

SegmentSummary summarize(const FrameList& frames);
Bytes encodeSummary(SegmentSummary summary, std::uint64_t segmentBytes);
// Fails if the bytes are damaged, or describe a segment of another length.
Result<SegmentSummary> decodeSummary(BytesView envelope, std::uint64_t segmentBytes);

}  // namespace foreshard
