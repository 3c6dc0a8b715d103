#pragma once
// Encodes the frames of a pipeline. Runs on a worker. Pure.
#include "engine/dataflow/edge/block_cutter.h"
#include "engine/query/pipeline/stage_frame.h"

namespace foreshard {

// The limit of a stage frame, as a multiple of Routing::frameBytes. Operators merge a key's changes
// within a frame, so long frames save work in every later stage.
inline constexpr std::uint64_t kStageFrameFactor = 16;

// Adds the frames of stage 0, which hold the records without their fields.
void addSourceFrames(RecordColumns& records, const Routing& routing, CutBlock& out);

struct FramedStage {
    std::uint32_t number = 1;
    std::size_t frameRowsMax = sql::kStageFrameRowsMax;
};

// Adds the frames of one stage, given the rows of each input with their slots. `records`: the block
// that the rows come from, or null. Their origins then ascend, and a shard's frames keep that order
// across the inputs.
void addStageFrames(FramedStage stage, std::span<const sql::RowBatch> inputs,
                    const RecordColumns* records, const Routing& routing, CutBlock& out);

// A stage frame without rows.
UnsealedFrame emptyStageFrame();

}  // namespace foreshard
