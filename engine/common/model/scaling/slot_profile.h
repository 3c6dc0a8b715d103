#pragma once
// SlotProfile is a distribution of load over the slots: single busy slots, and 64 equal ranges for
// the rest. A profile does not depend on the shard map, so it survives splits and merges. Pure.
#include "engine/common/model/scaling/offered_load.h"

#include <array>
#include <map>
#include <vector>

namespace foreshard {

class SlotProfile {
public:
    static constexpr std::uint32_t kRanges = 64;
    static constexpr std::uint32_t kRangeSlots = kSlotCount / kRanges;
    static constexpr double kBusyShare = 0.01;

    // REQUIRES: slot < kSlotCount.
    void add(std::uint32_t slot, double load)
    {
        total_ += load;
        (load >= kBusyShare * total_ ? slots_[slot] : ranges_[slot / kRangeSlots]) += load;
    }
    // `busy` is a result of busiest(). The remaining load is spread over the other ranges.
    void add(const std::vector<BusyRange>& busy, double load);

    bool empty() const { return total_ <= 0; }
    // The slots and ranges that exceed an even distribution the most. The share of a range does not
    // include the slots that are listed separately.
    std::vector<BusyRange> busiest(std::size_t limit) const;
    double shareOf(const std::vector<SlotRange>& slots) const;
    // The upper part of `slots` whose load is closest to half. Empty for fewer than two slots.
    std::vector<SlotRange> upperHalf(const std::vector<SlotRange>& slots) const;

private:
    std::array<double, kRanges> ranges_{};
    std::map<std::uint32_t, double> slots_;
    double total_ = 0;
};

}  // namespace foreshard
