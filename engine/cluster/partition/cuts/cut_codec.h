#pragma once
// The bytes of a cut (FORMAT.md). Pure.
#include "engine/dataflow/edge/block_recipe.h"

namespace foreshard {

// What the edge's strand has added to a frame after the worker encoded its records.
struct FrameStamp {
    BoxId box;
    FrameHeader header;
    bool compressed = false;
    std::int64_t floorMs = 0;
    std::int64_t watermarkMs = 0;  // of a stage frame
};

struct CutContent {
    BlockRecipe recipe;
    std::vector<FrameStamp> frames;  // one for each of the recipe's checksums
};

// Tables are indexed by shard id, so a damaged id could exhaust the memory.
inline constexpr std::uint32_t kCutShardIdMax = 1U << 24U;

Bytes encodeCut(CutContent cut);
// kCorrupt; kUnsupported: a later version.
Result<CutContent> decodeCut(BytesView bytes);

}  // namespace foreshard
