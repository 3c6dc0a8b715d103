#pragma once
// Where the one partition of an undivided cluster runs: the leader owns it, and every other node is
// its guest. The partition's own control places the shards. Pure.
#include "engine/cluster/partition/coordinator/guest_core.h"

namespace foreshard {

// A guest is `lent` while its machine is reachable.
void placeUndivided(const CoordinatorView& view, PartitionAssignment& row);
// The machine has shards, or its node is still in service.
bool servesUndivided(const CoordinatorView& view, const CoordinatorView::Host& host);
// A leaving machine need not wait for its shards to move.
bool mayLeaveUndivided(const CoordinatorView& view, const GuestCore& guests,
                       const std::string& machine);

}  // namespace foreshard
