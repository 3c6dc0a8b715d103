#pragma once
// What plan steps would do to the loads of one snapshot, and whether that is worse. Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"

#include <QString>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace foreshard::ui {

// From this load on, a node has too little headroom to absorb a burst or a recovery.
inline constexpr Ppm kTightLoad = kOneNode / 10 * 9;

struct NodeChange {
    NodeId node;
    Ppm before = 0;  // forecast load, as a share of one node
    Ppm after = 0;
    QString name = {};  // empty: the node is known by its number
    Ppm capacity = kOneNode;
    friend bool operator==(const NodeChange&, const NodeChange&) = default;
};

// The load that one step takes from a shard's node to another one.
struct LoadTransfer {
    PlanStepKind kind = PlanStepKind::kMove;
    ShardId shard;  // that moves, is split, or ends in a merge
    NodeId from;
    NodeId to;
    Ppm load = 0;
    std::uint32_t partition = kNoPartition;  // set: it moves instead of `shard`
    friend bool operator==(const LoadTransfer&, const LoadTransfer&) = default;
};

struct PlanEffect {
    std::vector<NodeChange> changes;  // by node
    std::vector<LoadTransfer> transfers;
    std::uint64_t replayRecords = 0;
    std::int64_t pauseMs = 0;  // the longest, as estimated; 0: unknown
    friend bool operator==(const PlanEffect&, const PlanEffect&) = default;
};

// Null for an unknown id. Ids have gaps, so they are not indexes.
template <class Item, class ItemId>
const Item* itemWithId(const std::vector<Item>& items, ItemId id)
{
    const auto found =
        std::find_if(items.begin(), items.end(), [id](const Item& one) { return one.id == id; });
    return found == items.end() ? nullptr : &*found;
}

// The steps of a PlanCommand or a ClusterPlanCommand.
std::optional<ClusterPlanCommand> planIn(const CommandBody& body);
// A PlanCommand unless a partition moves, because only a coordinator takes the other kind.
CommandBody planBody(const ClusterPlanCommand& plan);
std::vector<PlanStep> moveSteps(const std::vector<ShardId>& shards, NodeId to);
// One processor, or in a partitioned cluster all those of the node's machine.
Ppm capacityOf(const ClusterSnapshot& snapshot, NodeId node);
// Steps that name an unknown shard or partition have no effect. Partitions move last.
PlanEffect planEffect(const ClusterSnapshot& snapshot, const std::vector<PlanStep>& steps,
                      const std::vector<PartitionStep>& partitions = {});
// A sentence if the changes overload a node, or raise the highest load to kTightLoad or more.
QString loadWarning(std::vector<NodeChange> changes);
// "shard 3", or "2 shards".
QString nameOfShards(const ClusterSnapshot& snapshot, const std::vector<ShardId>& shards);
// "node 0: 62 -> 48 %", with a real arrow.
QString nodeChangeText(const NodeChange& change);

}  // namespace foreshard::ui
