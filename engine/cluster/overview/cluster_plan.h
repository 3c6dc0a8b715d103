#pragma once
// A cluster plan is a change that spans partitions or moves them. Its phases run one after another,
// and it is cancelled and undone as a whole. Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"

#include <map>

namespace foreshard {

// Above the plan numbers of all partitions.
inline constexpr LogIndex kFirstClusterPlan = 256 * LogIndex{kNumbersPerPartition} + 1;

struct PlannedPartitionMove {
    std::uint32_t partition = 0;
    NodeId from;
    NodeId to;
    std::vector<ShardId> guests = {};  // that were on `to` before, and return there after an undo
};

// Either moves partitions, or runs one plan in each of several partitions.
struct PlanPhase {
    std::vector<PlannedPartitionMove> moves = {};
    bool hasBegun = false;               // of `moves`
    std::vector<PlanStep> steps = {};    // shard moves that are still to be sent
    std::vector<LogIndex> reverts = {};  // plans whose undo is still to be sent
    std::vector<LogIndex> members = {};  // the plans that the partitions have started
};

struct ClusterPlan {
    PlanSnapshot head;
    std::vector<PlanPhase> phases = {};
    std::size_t current = 0;

    bool isOpen() const { return current < phases.size(); }
};

using PlansByNumber = std::map<LogIndex, PlanSnapshot>;  // those of the partitions

// kAnyNode: the machine is unknown or runs no node.
NodeId nodeOfMachine(const ClusterSnapshot& status, const std::string& machine);
// Empty: no machine runs the node.
std::string machineOfNode(const ClusterSnapshot& status, NodeId node);
// The partition runs on the target, or has failed there.
bool hasArrived(const PlannedPartitionMove& move, const ClusterSnapshot& status);

// With its progress, and the reason why it cannot be undone.
PlanSnapshot describePlan(const ClusterPlan& plan, const ClusterSnapshot& status,
                          const PlansByNumber& known);
// Empty: the plan has changed nothing.
std::vector<PlanPhase> inversePhases(const ClusterPlan& plan, const PlansByNumber& known);
// Ends the plan, and keeps only what has happened or is still in progress.
void stopPlan(ClusterPlan& plan, std::string outcome);

}  // namespace foreshard
