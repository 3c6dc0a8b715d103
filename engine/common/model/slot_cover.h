#pragma once
// Whether shards cover the slots as they must: each slot has one owner, or several that have
// nothing else and take its records in turn. Pure; costs by the ranges, not by the slots.
#include "engine/common/model/assignment.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace foreshard {

struct SlotFault {
    std::uint32_t slot = 0;
    // Who both have it; null: nobody has.
    const ShardAssignment* first = nullptr;
    const ShardAssignment* second = nullptr;
};
// The first slot for which that does not hold. REQUIRES: no range ends beyond kSlotCount.
std::optional<SlotFault> slotFault(const std::vector<const ShardAssignment*>& shards);

// The slots that are set, of kSlotCount; this one costs by the slots.
std::vector<SlotRange> rangesOf(const std::vector<bool>& slots);

}  // namespace foreshard
