#pragma once
// Recovers one shard of a format 1 directory: its newest readable checkpoint, and a replay of the
// frames after it with the arithmetic of format 1.
#include "engine/job/migration/format1_directory.h"

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

namespace foreshard {

// The state of one key; format 1 has no other operator.
struct Format1Totals {
    std::uint64_t count = 0;
    double sum = 0;
    double min = 0;
    double max = 0;
};

struct Format1Shard {
    std::map<Bytes, Format1Totals, std::less<>> keys;
    FrameNo lastFrame = 0;
    // The rows that the sink may lack, as the outputs blob of a format 2 checkpoint
    // (node/FORMAT.md). They keep their frame numbers, by which the sink drops duplicates.
    Bytes outputs;
};

// `frames`: those of the shard, in order. kGap or kCorrupt: no checkpoint leads to the last one.
Result<Format1Shard> recoverFormat1Shard(Disk& disk, const Format1Directory& old, ShardId shard,
                                         const std::vector<Format1Frame>& frames);

}  // namespace foreshard
