#pragma once
// Finds truncated frames again, for a shard that restores an older checkpoint. The search runs on
// the edge's strand, so it begins with the newest segments and stops as early as possible.
#include "engine/box/box.h"

namespace foreshard {

// The frames [from, to) of the shard that retention has not deleted.
Result<std::map<FrameNo, FrameEntry>> findStoredFrames(Disk& disk, const Boxes& boxes,
                                                       ShardId shard, FrameNo from, FrameNo to);

}  // namespace foreshard
