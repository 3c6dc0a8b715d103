#pragma once
// Chooses the moves that empty draining nodes and give new nodes their share. Pure.
#include "engine/common/model/assignment.h"

#include <set>
#include <vector>

namespace foreshard {

struct PlacedShard {
    ShardId shard;
    NodeId node;
    double load = 0;  // in ppm
    std::uint32_t stage = 0;
    bool isPinned = false;  // it moves only off a draining node
};

struct PoolNodes {
    std::set<NodeId> open;   // may receive shards
    std::set<NodeId> fresh;  // open, and to be filled
    std::set<NodeId> draining;
};

// Every move starts on a draining node or ends on a fresh one, and no shard moves twice. Idle
// shards are spread evenly by stage, because nodes are ordered before the load arrives.
std::vector<PlanStep> poolMoves(std::vector<PlacedShard> shards, const PoolNodes& nodes);

}  // namespace foreshard
