#pragma once
// The stages of a pipeline divide the slots among them, so a shard's slots tell its stage. Stage 0
// logs the source's records; stage n is Plan::stages[n - 1]. A job made of flags has only stage 0.
#include "engine/common/model/assignment.h"

namespace foreshard {

// They include the slot of the empty key, which every source record of a pipeline has.
inline constexpr std::uint32_t kSourceSlots = kSlotCount / 4;

// `stages` does not count stage 0.
constexpr SlotRange slotsOfStage(std::uint32_t stage, std::uint32_t stages)
{
    if (stages == 0) return {0, kSlotCount};
    if (stage == 0) return {0, kSourceSlots};
    const std::uint32_t each = (kSlotCount - kSourceSlots) / stages;
    const std::uint32_t first = kSourceSlots + (stage - 1) * each;
    return {first, stage == stages ? kSlotCount : first + each};
}

constexpr std::uint32_t stageOfSlot(std::uint32_t slot, std::uint32_t stages)
{
    if (stages == 0 || slot < kSourceSlots) return 0;
    const std::uint32_t stage = 1 + (slot - kSourceSlots) / ((kSlotCount - kSourceSlots) / stages);
    return stage < stages ? stage : stages;
}

}  // namespace foreshard
