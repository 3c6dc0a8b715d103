#pragma once
// One shard's batch of records: the unit of disk, wire, dispatch and replay.
#include "engine/common/base/bytes.h"
#include "engine/common/base/ids.h"
#include "engine/common/base/shared_bytes.h"
#include "engine/common/base/time.h"
#include "engine/common/model/rows/record.h"

#include <cstdint>

namespace foreshard {

struct FrameHeader {
    ShardId shard;
    Epoch epoch;  // of the owner when it was cut; information, not a fence
    FrameNo n = 0;
    std::uint64_t batch = 0;  // the edge's write batches: 1, 2, 3... A batch counts only when whole
    std::uint32_t part = 0;   // this is part `part` of `parts` of that batch, over all boxes
    std::uint32_t parts = 0;
    Offset firstOffset = 0;
    Offset lastOffset = 0;  // inclusive; offsets between may belong to other shards
    std::uint32_t records = 0;
    // The source's position once this batch is durable; only one of its frames has the cursor.
    SourcePosition sourceAfter;
    WallMillis wallMs = 0;  // when the edge cut it
    // When its first record was due at the source, or was read when the source has no pace;
    // monotonic in the edge's process, for latency only.
    Instant dueAt;
    // The stream time at lastOffset, and how many keys that wait for it are called behind the
    // records, at most. A frame without records only brings time; both its offsets are that of the
    // stream's newest record.
    std::int64_t eventTimeMs = 0;
    std::uint32_t timers = 0;
};

// `records` is the packed form of wire/record_codec.h.
struct Frame {
    FrameHeader header;
    Bytes records;
};

// A frame as it came: `records` lie in `bytes`, which may be held by others, too.
struct SharedFrame {
    FrameHeader header;
    SharedBytes bytes;
    BytesView records;
};

}  // namespace foreshard
