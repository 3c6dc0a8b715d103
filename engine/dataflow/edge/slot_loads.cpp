#include "engine/dataflow/edge/slot_loads.h"

#include "engine/common/model/scaling/slot_profile.h"

#include <algorithm>
#include <cmath>

namespace foreshard {

void SlotLoads::endTick(const std::vector<ShardId>& owners)
{
    constexpr std::size_t kReportedMax = 16;
    SlotProfile profile;
    for (const std::uint32_t slot : touched_) {
        if (recent_[slot] == 0) busy_.push_back(slot);
        // A record is worth something though nobody has measured what it costs.
        const double load = static_cast<double>(tick_[slot].nanos) + tick_[slot].records;
        recent_[slot] += load;
        profile.add(slot, load);
        tick_[slot] = {};
    }
    touched_.clear();
    busiest_ = profile.busiest(kReportedMax);
    if (ticks_++ % kLookEvery != 0) return;
    forgetSome();
    cuts_.clear();
    struct Sum {
        double all = 0;
        double hottest = 0;
        std::uint32_t slot = kNoSlot;  // that has it
        double before = 0;             // load of the slots so far
        double off = 0;                // of the best cut, from the middle
    };
    std::map<ShardId, Sum> sums;
    // Neighbouring slots usually have the same owner.
    auto lastSum = sums.end();
    auto lastCut = cuts_.end();
    const auto entryOf = [](auto& map, auto& last, ShardId shard) -> auto& {
        if (last == map.end() || last->first != shard) last = map.try_emplace(shard).first;
        return last->second;
    };
    for (const std::uint32_t slot : busy_) {
        if (slot >= owners.size()) return;  // there are no shards yet
        Sum& sum = entryOf(sums, lastSum, owners[slot]);
        sum.all += recent_[slot];
        if (recent_[slot] <= sum.hottest) continue;
        sum.hottest = recent_[slot];
        sum.slot = slot;
    }
    for (const std::uint32_t slot : busy_) {
        Sum& sum = entryOf(sums, lastSum, owners[slot]);
        Cut& cut = entryOf(cuts_, lastCut, owners[slot]);
        const double off = std::abs(sum.before - sum.all / 2);
        if (sum.before > 0 && (cut.middle == 0 || off < sum.off)) {
            cut.middle = slot;
            sum.off = off;
        }
        sum.before += recent_[slot];
        cut.hottest = sum.slot;
        cut.hottestPpm = static_cast<std::uint32_t>(1e6 * sum.hottest / sum.all);
    }
}

void SlotLoads::forgetSome()
{
    constexpr double kKept = 0.82;  // of a second ago: the last five seconds, about
    constexpr double kNothing = 0.01;
    std::erase_if(busy_, [this](std::uint32_t slot) {
        recent_[slot] *= kKept;
        if (recent_[slot] >= kNothing) return false;
        recent_[slot] = 0;
        return true;
    });
    const auto added = std::is_sorted_until(busy_.begin(), busy_.end());
    std::sort(added, busy_.end());
    std::inplace_merge(busy_.begin(), added, busy_.end());
}

}  // namespace foreshard
