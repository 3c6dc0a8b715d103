#pragma once
// BatchCore keeps the tables by which workers cut blocks into frames (block_cutter.h), addresses
// the finished frames, and counts what arrives. Its work is per frame, not per record. Pure.
#include "engine/common/base/ids.h"
#include "engine/common/base/time.h"
#include "engine/storage/box/box_core.h"
#include "engine/storage/box/box_frame.h"
#include "engine/dataflow/edge/block_cutter.h"
#include "engine/dataflow/edge/shard_arrivals.h"
#include "engine/dataflow/edge/slot_loads.h"
#include "engine/connectors/format/parsed_batch.h"
#include "engine/common/model/message.h"
#include "engine/common/model/rows/record.h"
#include "engine/common/model/rows/record_cost.h"
#include "engine/dataflow/sharding/sharder.h"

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
    explicit BatchCore(std::uint64_t frameBytes);

    // Replaces the shard table. Errors as Sharder::assign(); the old table then stays.
    Status assign(const RouteTable& routes);
    // What records cost from now on; nothing before the first table.
    void price(const std::vector<RecordCost>& costs)
    {
        routing_.costs = std::make_shared<const CostTable>(costs);
    }
    // The shard is in the reports from now on.
    void know(ShardId shard);

    // For cutBlock(). REQUIRES: assign() has succeeded.
    Routing routing(bool timed) const;
    // False: slots have changed their shard since, and the block must be cut again.
    bool isCurrent(const CutBlock& block) const { return block.sharder == routing_.sharder; }
    // Takes the next block, which follows the stream time `beforeMs`. REQUIRES: isCurrent().
    Cut take(CutBlock block, std::int64_t beforeMs);
    // Frames without records; `position` is that behind the newest record.
    Cut cutTime(const std::vector<ShardId>& shards, const SourcePosition& position);
    // By shard: what arrived in a tick that took `span`, and since the start; the rest is empty.
    std::vector<EdgeShardReport> closeTick(Nanos span);
    const std::vector<BusyRange>& busiest() const { return slots_.busiest(); }

private:
    struct Shard {
        explicit Shard(ShardId id) : arrivals(id) {}
        ShardArrivals arrivals;
        BoxId box;
        Epoch epoch;
        std::uint32_t hotSlot = SlotLoads::kNoSlot;
        std::uint32_t hotKeySlot = SlotLoads::kNoSlot;  // that hotKey is of
        Bytes hotKey;
    };

    Shard& shardOf(ShardId id);
    void count(const std::vector<SlotSample>& samples);

    Routing routing_;
    RoutingMode mode_ = RoutingMode::kKeyed;  // of routing_.sharder
    std::map<ShardId, Shard> shards_;
    std::vector<Shard*> byId_;  // of shards_, by number: for every frame and sample
    SlotLoads slots_;
};

// Numbers each shard's frames on behind its newest in `boxes`, and stamps all of them.
void stampFrames(std::vector<BoxFrame>& frames, const BoxCore& boxes, const BatchStamp& stamp);

}  // namespace foreshard
