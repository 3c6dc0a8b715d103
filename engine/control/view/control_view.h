#pragma once
// What every part of control may look at and none may change: the state machines of the control
// log, what is on its way into them, and what nodes and edge have said. Lives as long as the parts;
// the driver keeps what it refers to up to date.
#include "engine/storage/control_log/control_state.h"
#include "engine/storage/control_log/suspect_core.h"
#include "engine/control/view/edge_table.h"
#include "engine/control/view/node_table.h"
#include "engine/control/view/pending_appends.h"
#include "engine/common/model/assignment.h"

#include <cstdint>
#include <set>
#include <utility>
#include <vector>

namespace foreshard {

struct ControlView {
    ControlView(const ControlState& log, const SuspectCore& suspected,
                const PendingAppends& underWay, const std::set<ShardId>& goingBack,
                const NodeTable& nodeTable, const EdgeTable& edgeTable)
        : state(log),
          assignment(log.assignment),
          checkpoints(log.checkpoints),
          letters(log.letters),
          suspects(suspected),
          pending(underWay),
          settingBack(goingBack),
          nodes(nodeTable),
          edge(edgeTable)
    {
    }

    const ControlState& state;
    const AssignmentState& assignment;
    const ManifestCore& checkpoints;
    const DeadLetterCore& letters;
    const SuspectCore& suspects;
    const PendingAppends& pending;
    // Shards on their way back to an older checkpoint: nothing behind it may be truncated.
    const std::set<ShardId>& settingBack;
    const NodeTable& nodes;
    const EdgeTable& edge;
    bool nodesReadBoxes = false;   // see ControlOptions
    bool boxesAreLimited = false;

    // Null: there is no such shard.
    const ShardAssignment* owner(ShardId shard) const
    {
        const auto it = assignment.shards.find(shard);
        return it == assignment.shards.end() ? nullptr : &it->second;
    }
    bool isOwner(ShardId shard, NodeId node, Epoch epoch) const
    {
        const ShardAssignment* one = owner(shard);
        return one != nullptr && one->node == node && one->epoch == epoch;
    }
    // What the shard's owner last said of it in the epoch in force; null: nothing yet.
    const NodeShardReport* reported(ShardId shard) const
    {
        return nodes.reported(assignment, shard);
    }
    // What nodes follow beside what they own: standbys, and what is about to move to them.
    std::vector<std::pair<NodeId, ShardId>> followed() const
    {
        std::vector<std::pair<NodeId, ShardId>> all;
        for (const auto& [id, node] : nodes.all())
            for (const NodeShardReport& entry : node.report.followers)
                if (owner(entry.shard) != nullptr) all.emplace_back(id, entry.shard);
        return all;
    }
    std::uint64_t fence(ShardId shard) const { return state.fence(shard); }
    // What a node reads to have the shard's state.
    std::uint64_t stateBytes(ShardId shard) const
    {
        std::uint64_t bytes = 0;
        for (const CheckpointInfo& info : checkpoints.chain(shard))
            bytes += info.bytes + info.spilledBytes;
        return bytes;
    }
};

}  // namespace foreshard
