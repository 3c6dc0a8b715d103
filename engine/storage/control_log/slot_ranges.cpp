#include "engine/storage/control_log/slot_ranges.h"

#include <algorithm>

namespace foreshard {

std::vector<SlotRange> slotUnion(std::vector<SlotRange> a, const std::vector<SlotRange>& b)
{
    a.insert(a.end(), b.begin(), b.end());
    std::ranges::sort(a, {}, &SlotRange::first);
    std::vector<SlotRange> joined;
    for (const SlotRange& range : a) {
        if (range.first >= range.last) continue;
        if (joined.empty() || joined.back().last < range.first) joined.push_back(range);
        joined.back().last = std::max(joined.back().last, range.last);
    }
    return joined;
}

std::vector<SlotRange> slotDifference(const std::vector<SlotRange>& a,
                                      const std::vector<SlotRange>& b)
{
    const std::vector<SlotRange> holes = slotUnion(b);
    std::vector<SlotRange> left;
    for (SlotRange range : slotUnion(a)) {
        auto hole = std::ranges::upper_bound(holes, range.first, {}, &SlotRange::last);
        for (; hole != holes.end() && hole->first < range.last; ++hole) {
            if (range.first < hole->first) left.push_back({range.first, hole->first});
            range.first = hole->last;
        }
        if (range.first < range.last) left.push_back(range);
    }
    return left;
}

}  // namespace foreshard
