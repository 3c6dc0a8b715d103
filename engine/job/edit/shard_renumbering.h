#pragma once
// A sink skips the frames that it has. A restored job cuts other frames than the lost one, so the
// shards that write to a sink which is ahead get numbers that the sink has never seen.
#include "engine/connectors/sink/stream_description.h"

namespace foreshard {

// Of one partition.
struct ShardRenumbering {
    ShardId first;
    ShardFrames delivered = {};  // by old number: the last frame that all of the shard's sinks have
};

}  // namespace foreshard
