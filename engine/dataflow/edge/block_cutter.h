#pragma once
// The per-record half of the edge, which runs on a worker: it hashes the keys of a block, routes
// its records, and encodes one or more frames for each shard. What it returns leaves the edge's
// strand work per frame only. Pure.
#include "engine/common/model/load.h"
#include "engine/common/model/rows/record_columns.h"
#include "engine/common/model/status/stage_snapshot.h"
#include "engine/dataflow/edge/table_counts.h"
#include "engine/dataflow/sharding/sharder.h"
#include "engine/query/pipeline/value_context.h"
#include "engine/storage/box/box_frame.h"

#include <memory>
#include <vector>

namespace foreshard {

class StageCutter;
struct BlockRecipe;

using ShardSlots = std::vector<std::pair<ShardId, std::vector<SlotRange>>>;

// The edge's tables at one moment.
struct Routing {
    std::shared_ptr<Sharder> sharder;
    std::shared_ptr<const CostTable> costs;
    std::uint64_t frameBytes = 0;  // a frame exceeds this size by one record at most
    bool timed = false;            // records get stream times
    bool compress = false;         // the frames get a compressed form for the disk
    // Of a pipeline: what cuts its blocks, and the arrival time of their rows.
    const StageCutter* stages = nullptr;
    std::int64_t arrivalMs = 0;
    std::shared_ptr<const ShardSlots> slots = {};  // that the sharder was made of
    bool links = false;                            // see EdgeOptions::linksFrames
};

// The data records of one frame.
struct FrameLoad {
    std::uint32_t records[std::extent_v<decltype(ShardTick::types)>] = {};  // by cost bucket
    std::uint32_t bytes[std::extent_v<decltype(ShardTick::types)>] = {};
    double nanos = 0;  // that they are expected to cost
};

// A data record that stands for `records` of its slot.
struct SlotSample {
    ShardId shard;
    std::uint32_t slot = 0;
    std::uint32_t records = 0;
    float nanos = 0;  // of one
    BytesView key;
};

// The key of a stage's row, for people.
struct KeyName {
    ShardId shard;
    std::uint32_t slot = 0;
    Bytes text;
};

// Within one block; the edge raises them by what earlier blocks have reached.
struct BlockTimes {
    std::int64_t latestMs = kNoTime;  // the latest event time
    std::int64_t streamMs = kNoTime;  // the stream time at its end
    std::int64_t firstMs = kNoTime;   // the first event time
    std::int64_t stepMaxMs = 0;       // by which a later row advances the latest event time
};

struct CutBlock {
    // By shard, and in order within each. They lack box, epoch, numbers and stamps.
    std::vector<BoxFrame> frames;
    std::vector<FrameLoad> loads;  // of each frame
    std::vector<SlotSample> samples;
    BlockTimes times;
    std::shared_ptr<const Sharder> sharder;  // that routed it
    // Of a pipeline. After a failure, the frames are incomplete.
    Status status = {};
    std::vector<sql::ValueErrors> valueErrors = {};  // by stage
    std::int64_t arrivalMs = 0;
    std::vector<KeyName> keys = {};        // of a few rows
    std::vector<StepCounts> steps = {};    // by stage
    std::vector<TableCounts> tables = {};  // of a source block
};

// Turns the stream times that the source allows into their running maximum.
BlockTimes accumulateStreamTimes(RecordColumns& records);
// The same for each source separately. Returns only the latest times of all sources.
BlockTimes accumulateTableTimes(RecordColumns& records);

// The samples point into `records`. May be repeated with other tables.
CutBlock cutBlock(RecordColumns& records, const Routing& routing);

}  // namespace foreshard
