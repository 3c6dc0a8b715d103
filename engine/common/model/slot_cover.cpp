#include "engine/common/model/slot_cover.h"

#include <algorithm>

namespace foreshard {

std::optional<SlotFault> slotFault(const std::vector<const ShardAssignment*>& shards)
{
    struct Owned {
        SlotRange range;
        const ShardAssignment* by = nullptr;
    };
    std::vector<Owned> all;
    for (const ShardAssignment* shard : shards) {
        for (const SlotRange& range : shard->slots)
            if (range.first < range.last) all.push_back({range, shard});
    }
    std::stable_sort(all.begin(), all.end(),
                     [](const Owned& a, const Owned& b) { return a.range.first < b.range.first; });
    std::uint32_t next = 0;
    const Owned* before = nullptr;
    for (const Owned& owned : all) {
        if (owned.range.first > next) return SlotFault{next};
        const bool inTurn = owned.range.first < next && before->range == owned.range
                            && countOf(before->by->slots) == 1 && countOf(owned.by->slots) == 1;
        if (owned.range.first < next && !inTurn)
            return SlotFault{owned.range.first, before->by, owned.by};
        next = owned.range.last;
        before = &owned;
    }
    if (next < kSlotCount) return SlotFault{next};
    return std::nullopt;
}

std::vector<SlotRange> rangesOf(const std::vector<bool>& slots)
{
    std::vector<SlotRange> ranges;
    for (std::uint32_t slot = 0; slot < kSlotCount; ++slot) {
        if (!slots[slot]) continue;
        if (ranges.empty() || ranges.back().last != slot) ranges.push_back({slot, slot});
        ++ranges.back().last;
    }
    return ranges;
}

}  // namespace foreshard
