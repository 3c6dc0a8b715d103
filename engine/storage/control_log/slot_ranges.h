#pragma once
// Set operations on slots, at a cost that depends on the number of ranges. The results are sorted,
// and their ranges neither overlap nor touch. Pure.
#include "engine/common/model/assignment.h"

namespace foreshard {

std::vector<SlotRange> slotUnion(std::vector<SlotRange> a, const std::vector<SlotRange>& b = {});
// The slots of `a` that are not in `b`.
std::vector<SlotRange> slotDifference(const std::vector<SlotRange>& a,
                                      const std::vector<SlotRange>& b);

}  // namespace foreshard
