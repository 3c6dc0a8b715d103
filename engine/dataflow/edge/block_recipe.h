#pragma once
// Everything besides the job and the broker's messages that decides the bytes of a block's frames.
// engine/cluster/partition/cuts stores it in place of those frames. Pure.
#include "engine/connectors/source/shares/input_trace.h"
#include "engine/dataflow/edge/block_cutter.h"

namespace foreshard {

// A row's stream time is normally the running maximum of the event times. A step is a row where it
// is not. If the step holds time back, `ms` also limits the rows up to the next step.
struct StreamTimeStep {
    std::uint32_t row = 0;
    std::int64_t ms = 0;
};

struct BlockRecipe {
    InputTrace trace;
    Offset firstOffset = 0;
    std::uint8_t source = 0;
    // The encoding of a frame shows whether the block has these columns.
    bool hasSources = false;
    bool hasStreamTimes = false;
    std::vector<StreamTimeStep> steps;
    // As in Routing.
    std::shared_ptr<const ShardSlots> slots;
    std::uint64_t frameBytes = 0;
    bool timed = false;
    std::int64_t arrivalMs = 0;

    bool withStageFrames = false;          // false if they depend on a lookup
    std::vector<std::uint32_t> checksums;  // of the first frames, which can be built again

    // Takes the trace out of a block that has just been cut for the first time. Null: the frames
    // must be stored whole.
    static std::shared_ptr<const BlockRecipe> take(ParsedBatch& block, const CutBlock& cut,
                                                   const Routing& routing);
    // Gives records that were read again their offsets, sources and stream times.
    void restore(RecordColumns& records) const;
};

}  // namespace foreshard
