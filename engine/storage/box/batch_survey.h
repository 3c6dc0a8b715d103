#pragma once
// Which write batches in the buffer boxes have all their frames.
#include "engine/storage/box/box_catalog.h"

#include <map>

namespace foreshard {

inline bool isCompleteBatch(std::span<const FrameEntry> frames)
{
    return frames.size() == frames.front().parts;
}

// See WholeBatches::last().
Result<std::uint64_t> lastUntornBatch(const BoxCatalog& catalog);
// Among first..last; 0 if all are complete. In that case only the segments at both ends are loaded.
Result<std::uint64_t> firstIncompleteBatch(const BoxCatalog& catalog, std::uint64_t first,
                                           std::uint64_t last);
// The lowest batch from which all batches below `end` are complete.
Result<std::uint64_t> startOfCompleteBatches(const BoxCatalog& catalog, std::uint64_t end);
// 0 for a box without frames.
std::map<BoxId, std::uint64_t> lastBatchByBox(const BoxCatalog& catalog);

}  // namespace foreshard
