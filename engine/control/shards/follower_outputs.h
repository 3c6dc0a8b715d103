#pragma once
// A follower drops the outputs that the sink has confirmed to the shard's owner.
#include "engine/common/model/addresses.h"
#include "engine/control/shards/ownership_core.h"

namespace foreshard {

// True: the follower was waiting for that confirmation.
inline bool passConfirmation(NodeId node, const NodeShardReport& follower,
                             const NodeShardReport* owner, Effects& effects)
{
    if (owner == nullptr || owner->outputFloor <= follower.outputFloor) return false;
    OutputTaken taken;
    taken.shard = follower.shard;
    taken.epoch = follower.epoch;
    taken.node = node;
    taken.n = owner->outputFloor;
    effects.send(nodeAddress(node), taken);
    return follower.outputsFull;
}

}  // namespace foreshard
