#pragma once
// SlotLoads knows what the records of each slot have been worth lately, and so where the load of a
// shard has its middle: that is where a split cuts it. Pure.
#include "engine/common/base/ids.h"
#include "engine/common/model/scaling/offered_load.h"

#include <cstdint>
#include <map>
#include <vector>

namespace foreshard {

class SlotLoads {
public:
    // Adds `records` that cost `nanos` each. Returns how many of the slot came in this tick, with
    // these. REQUIRES: a slot, and a record at least.
    std::uint32_t add(std::uint32_t slot, float nanos, std::uint32_t records = 1)
    {
        Tick& tick = tick_[slot];
        if (tick.records == 0) touched_.push_back(slot);
        tick.nanos += nanos * static_cast<float>(records);
        return tick.records += records;
    }

    // add() is soon called for it.
    void prefetch(std::uint32_t slot) const { __builtin_prefetch(&tick_[slot], 1); }

    // `owners`: by slot, or empty.
    void endTick(const std::vector<ShardId>& owners);
    // Of the last tick; see SlotProfile.
    const std::vector<BusyRange>& busiest() const { return busiest_; }
    // The shard's slots from this one on have half of its load, as near as whole slots allow; 0:
    // unknown, or nothing to cut.
    std::uint32_t middleOf(ShardId shard) const
    {
        const auto found = cuts_.find(shard);
        return found == cuts_.end() ? 0 : found->second.middle;
    }
    // How much of the shard's load its heaviest slot has, in millionths.
    std::uint32_t hottestOf(ShardId shard) const
    {
        const auto found = cuts_.find(shard);
        return found == cuts_.end() ? 0 : found->second.hottestPpm;
    }

    // That slot; nothing while nobody has looked.
    std::uint32_t hottestSlotOf(ShardId shard) const
    {
        const auto found = cuts_.find(shard);
        return found == cuts_.end() ? kNoSlot : found->second.hottest;
    }
    static constexpr std::uint32_t kNoSlot = UINT32_MAX;

private:
    static constexpr std::uint32_t kLookEvery = 10;  // ticks: once a second

    struct Tick {
        std::uint32_t records = 0;
        float nanos = 0;
    };
    struct Cut {
        std::uint32_t middle = 0;
        std::uint32_t hottestPpm = 0;
        std::uint32_t hottest = kNoSlot;
    };

    void forgetSome();

    std::vector<Tick> tick_ = std::vector<Tick>(kSlotCount);
    std::vector<std::uint32_t> touched_;                            // in this tick
    std::vector<double> recent_ = std::vector<double>(kSlotCount);  // what is older weighs less
    std::vector<std::uint32_t> busy_;                               // the slots with any of that
    std::map<ShardId, Cut> cuts_;
    std::vector<BusyRange> busiest_;
    std::uint32_t ticks_ = 0;
};

}  // namespace foreshard
