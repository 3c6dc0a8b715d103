#pragma once
// A shard that an operator has moved is pinned: automatic plans leave it on that node. The pins are
// a blob of the control log: the byte 1, and then each shard and its node in 4 bytes each. Pure.
#include "engine/control/memory/blob_store.h"

#include <set>

namespace foreshard {

// Those that are on the node of their pin.
std::set<ShardId> pinnedShards(const ControlState& state);

// Call this after CommandCore has taken the command, with the number of effects before that.
void updatePins(const Command& command, const AssignmentState& assignment,
                std::size_t earlierEffects, BlobStore& blobs, Effects& effects);

}  // namespace foreshard
