#pragma once
// BatchCore puts the records of a batch into their shards' frames, and counts what arrives. A key
// is hashed once here: the hash finds the shard, counts the slot and goes with the frame into the
// box's index. Pure.
#include "engine/base/ids.h"
#include "engine/base/time.h"
#include "engine/box/box_core.h"
#include "engine/box/box_frame.h"
#include "engine/edge/shard_arrivals.h"
#include "engine/edge/slot_loads.h"
#include "engine/model/message.h"
#include "engine/model/record.h"
#include "engine/model/record_cost.h"
#include "engine/sharding/sharder.h"
#include "engine/source/parsed_batch.h"
#include "engine/wire/record_codec.h"

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

namespace foreshard {

// What the frames of one batch have in common.
struct BatchStamp {
    SourcePosition sourceAfter;
    WallMillis wallMs = 0;
    SourceTiming due;
    Offset firstOffset = 0;  // of the batch
};

class BatchCore {
public:
    struct Cut {
        std::vector<BoxFrame> frames;  // not numbered yet
        std::vector<double> nanos;     // of each, that its records are expected to cost
        std::uint64_t dataRecords = 0;
    };

    // `frameBytes`: a frame is cut when its packed records pass this size.
    explicit BatchCore(std::uint64_t frameBytes) : frameBytes_(frameBytes) {}

    // Replaces the shard table. Errors as Sharder::assign(); the old table then stays.
    Status assign(const RouteTable& routes);
    // What records cost from now on; nothing before the first table.
    void price(const std::vector<RecordCost>& costs) { costs_ = CostTable(costs); }
    // The shard is in the reports from now on.
    void know(ShardId shard);

    // REQUIRES: assign() has succeeded.
    Cut cut(const std::vector<RecordView>& records);
    // Frames without records; `position` is that behind the newest record.
    Cut cutTime(const std::vector<ShardId>& shards, const SourcePosition& position);
    // By shard: what arrived in a tick that took `span`, and since the start; the rest is empty.
    std::vector<EdgeShardReport> closeTick(Nanos span);

private:
    struct Shard {
        explicit Shard(ShardId id) : arrivals(id) {}
        ShardArrivals arrivals;
        BoxId box;
        Epoch epoch;
        RecordPacker packer;
        IndexedRecords indexed;  // of the records in it
        Offset firstOffset = 0;
        Offset lastOffset = 0;
        std::int64_t streamTimeMs = kNoTime;  // at lastOffset
        double nanos = 0;                     // that the records in the packer are expected to cost
        std::uint32_t hotSlot = SlotLoads::kNoSlot;
        std::uint32_t hotKeySlot = SlotLoads::kNoSlot;  // that hotKey is of
        Bytes hotKey;
    };

    Shard& shardOf(ShardId id);
    void add(const RecordView& record, std::uint64_t hash, Cut& out);
    void cutFrame(ShardId id, Shard& shard, Cut& out) const;

    std::uint64_t frameBytes_;
    CostTable costs_;
    Sharder sharder_;
    std::map<ShardId, Shard> shards_;
    std::vector<Shard*> byId_;                       // of shards_, by number: for every record
    std::vector<std::pair<ShardId, Shard*>> begun_;  // have records in their packer
    SlotLoads slots_;
};

// Numbers each shard's frames on behind its newest in `boxes`, and stamps all of them.
void stampFrames(std::vector<BoxFrame>& frames, const BoxCore& boxes, const BatchStamp& stamp);

}  // namespace foreshard
