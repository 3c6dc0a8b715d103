#pragma once
// ShardArrivals counts what arrives for one shard, for the reports: over one tick, and in all.
// Pure.
#include "engine/common/base/ids.h"
#include "engine/common/base/time.h"
#include "engine/dataflow/edge/block_cutter.h"
#include "engine/common/model/load.h"

#include <algorithm>
#include <cstdint>

namespace foreshard {

class ShardArrivals {
public:
    explicit ShardArrivals(ShardId shard) { tick_.shard = shard; }

    void add(const FrameLoad& load)
    {
        for (std::size_t bucket = 0; bucket < std::size(load.records); ++bucket) {
            tick_.types[bucket] += load.records[bucket];
            tick_.typeBytes[bucket] += load.bytes[bucket];
        }
        workNanos_ += load.nanos;
    }
    // One of its slots has had about so many records in this tick.
    void noteSlot(std::uint32_t records) { topSlot_ = std::max(topSlot_, records); }

    // Ends a tick that took `span`.
    ShardTick closeTick(Nanos span);
    // In the ticks that have ended.
    std::uint64_t records() const { return records_; }

private:
    ShardTick tick_;  // its sums are taken at the end
    double workNanos_ = 0;
    std::uint32_t topSlot_ = 0;  // records of its most frequent slot in this tick
    std::uint64_t records_ = 0;
};

}  // namespace foreshard
