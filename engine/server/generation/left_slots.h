#pragma once
// The replication slots that a change of a cluster's job would leave in PostgreSQL. Calls block.
#include "engine/server/generation/generation_switch.h"

namespace foreshard {

// Fills `next.leftSlots`, and names them in the plan.
void noteLeftSlots(NextGeneration& next, ChangePlan& plan);

// Those of the ReprocessingJob in `folder`, if that has built this generation.
std::vector<LeftSlot> slotsOfAbandoned(const MachineFolder& folder, std::uint64_t generation);

// Says what became of each. REQUIRES: no job will read them again.
void dropLeftSlots(const NextGeneration& next, const std::vector<LeftSlot>& slots);

}  // namespace foreshard
