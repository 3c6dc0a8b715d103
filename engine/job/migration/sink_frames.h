#pragma once
// In a migrated directory, a shard may expect its sink to hold a later frame number than that of
// its last frame with rows, because the sink got the numbers of format 1. A rewritten sink
// must end with the expected number.
#include "engine/job/archive/replay/output_replay.h"

#include <map>

namespace foreshard {

// An empty file in a directory that was migrated from format 1.
inline constexpr char kMigratedMarker[] = "stream.migrated";

struct RaisedFrame {
    FrameNo from = 0;
    FrameNo to = 0;
};

// The last frames with rows that must get a higher number; none unless the directory was migrated.
// kUnsupported: a shard that expects a frame has no rows at all.
Result<std::map<ShardId, RaisedFrame>> framesToRaise(Disk& disk, const DataDirectory& data,
                                                     const ControlState& known,
                                                     const OutputReplay& replay,
                                                     const Archive& archive);

}  // namespace foreshard
