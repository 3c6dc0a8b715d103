#pragma once
// One buffer box as BoxStore, which opens and fills it, and BoxRetention, which takes its oldest
// segments away, see it.
#include "engine/storage/box/box_core.h"
#include "engine/storage/box/frame_list.h"
#include "engine/storage/correlation/segment_index.h"
#include "engine/storage/journal/journal.h"
#include "engine/common/model/rows/frame.h"

#include <cstdint>
#include <map>
#include <memory>
#include <string>

namespace foreshard {

struct Box {
    std::unique_ptr<Journal> journal;
    // Of the current segment; of what an earlier run has left in it only while `indexWhole`.
    SegmentIndexBuilder index;
    bool indexWhole = true;
    std::uint64_t indexSegment = 0;
    void beginIndex(std::uint64_t segment, bool whole)
    {
        index = SegmentIndexBuilder{};
        indexWhole = whole;
        indexSegment = segment;
    }
    std::map<std::uint64_t, FrameList> unindexed;        // by segment, until its index is written
    WallMillis segmentSinceMs = 0;  // when the current one was first seen with frames; 0: not yet
    std::size_t framesInSegment = 0;                     // of the current one
    std::map<std::uint64_t, std::uint64_t> lastBatchOf;  // segment -> newest batch in it
    // segment -> when its newest frame was cut; read from the segment when first asked for
    std::map<std::uint64_t, WallMillis> newestOf;
    std::uint64_t expiredThrough = 0;  // see expired_rows.h
    std::uint64_t rewrittenThrough = 0;
    std::map<std::uint64_t, std::uint64_t> foundBytes;  // segment -> length while opening
};

inline JournalPosition startOf(const FramePlace& place) { return {place.segment, place.position}; }

using Boxes = std::map<BoxId, Box>;

}  // namespace foreshard
