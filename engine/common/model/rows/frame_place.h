#pragma once
// Where a frame lies in the buffer boxes, and what is known of it without reading it: what boxes,
// segment indexes and the archive keep of each frame.
#include "engine/common/model/rows/frame.h"

namespace foreshard {

// Where the envelope of a frame lies in the buffer boxes.
struct FramePlace {
    BoxId box;
    std::uint64_t segment = 0;   // number of the file
    std::uint64_t position = 0;  // bytes from the start of the file
    std::uint64_t size = 0;      // bytes of the whole envelope

    friend bool operator==(const FramePlace&, const FramePlace&) = default;
};

// One frame in the boxes, as far as it is known without reading it.
struct FrameEntry {
    ShardId shard;
    std::uint32_t records = 0;
    Epoch epoch;
    FrameNo n = 0;
    std::uint64_t batch = 0;
    std::uint32_t part = 0;
    std::uint32_t parts = 0;
    Offset firstOffset = 0;
    Offset lastOffset = 0;  // inclusive
    FramePlace place;

    friend bool operator==(const FrameEntry&, const FrameEntry&) = default;
};

inline FrameEntry entryOf(const FrameHeader& header, const FramePlace& place)
{
    return {.shard = header.shard,
            .records = header.records,
            .epoch = header.epoch,
            .n = header.n,
            .batch = header.batch,
            .part = header.part,
            .parts = header.parts,
            .firstOffset = header.firstOffset,
            .lastOffset = header.lastOffset,
            .place = place};
}

}  // namespace foreshard
