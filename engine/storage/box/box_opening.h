#pragma once
// How BoxStore begins: the boxes are scanned, torn batches are cut off, and missing segment indexes
// are rebuilt.
#include "engine/storage/box/box_catalog.h"
#include "engine/storage/box/box_store.h"

#include <cstdint>
#include <vector>

namespace foreshard {

struct FoundBoxes {
    std::uint64_t lastBatch = 0;         // the newest whole one
    std::uint64_t wholeFrom = 1;         // older batches have lost parts to retention
    SourcePosition source;               // behind lastBatch
    std::vector<FrameEntry> lastFrames;  // see BoxStore::lastBatchFound()
    std::map<ShardId, FrameNo> deleted;  // see deletedFrames()
};

// For each shard with stored frames, its newest frame that is not stored; 0: none.
std::map<ShardId, FrameNo> deletedFrames(const BoxCatalog& catalog);

// Fills `core` and `boxes`, which are empty. kGap, kCorrupt: name the file.
Result<FoundBoxes> openBoxes(Env& env, const BoxStore::Options& options,
                             const BoxStore::Truncated& truncated, BoxCore& core, Boxes& boxes);

}  // namespace foreshard
