#include "engine/cluster/overview/cluster_plan.h"

#include <algorithm>
#include <set>

namespace foreshard {
namespace {

bool changedNothing(LogIndex member, const PlansByNumber& known)
{
    const auto found = known.find(member);
    return found != known.end() && found->second.steps == 0;
}

// Only a partition's last phase can be compared with the present.
std::string undoObstacle(const ClusterPlan& plan, const ClusterSnapshot& status,
                         const PlansByNumber& known)
{
    if (plan.isOpen()) return "it is in progress: wait until it finishes, or cancel it";
    const std::vector<PlanPhase> phases = inversePhases(plan, known);
    if (phases.empty()) return "it changed nothing";
    std::set<std::uint64_t> seen;
    for (const PlanPhase& phase : phases) {
        for (const PlannedPartitionMove& back : phase.moves) {
            seen.insert(back.partition);
            if (!hasArrived({back.partition, back.to, back.from}, status))
                return partitionName(back.partition)
                       + " has since moved or is restoring: undo the later change first, or move "
                         "the partition";
            const auto node = std::ranges::find(status.nodes, back.to, &NodeSnapshot::id);
            if (node == status.nodes.end() || node->state != NodeState::kUp)
                return nameOf(back.to) + " is down: wait until it recovers";
        }
        for (const LogIndex member : phase.reverts) {
            const auto found = known.find(member);
            if (found == known.end()) return "a partition no longer lists its part of the plan";
            if (seen.insert(member / kNumbersPerPartition).second
                && !found->second.obstacle.empty())
                return found->second.obstacle;
        }
    }
    return {};
}

}  // namespace

NodeId nodeOfMachine(const ClusterSnapshot& status, const std::string& machine)
{
    const auto found = std::ranges::find(status.machines, machine, &MachineSnapshot::name);
    if (found == status.machines.end() || found->node < 0) return kAnyNode;
    return NodeId{static_cast<std::uint32_t>(found->node)};
}

std::string machineOfNode(const ClusterSnapshot& status, NodeId node)
{
    const auto found = std::ranges::find(status.machines, node.value, &MachineSnapshot::node);
    return found == status.machines.end() ? std::string() : found->name;
}

bool hasArrived(const PlannedPartitionMove& move, const ClusterSnapshot& status)
{
    if (move.partition >= status.partitions.size()) return false;
    const PartitionSnapshot& row = status.partitions[move.partition];
    return nodeOfMachine(status, row.owner) == move.to && row.target.empty()
           && row.state != PartitionState::kStarting;
}

PlanSnapshot describePlan(const ClusterPlan& plan, const ClusterSnapshot& status,
                          const PlansByNumber& known)
{
    PlanSnapshot shown = plan.head;
    std::size_t steps = 0;
    std::size_t left = 0;
    for (std::size_t i = 0; i < plan.phases.size(); ++i) {
        const PlanPhase& phase = plan.phases[i];
        const std::size_t unsent = phase.steps.size() + phase.reverts.size();
        steps += unsent + phase.moves.size();
        left += unsent;
        for (const PlannedPartitionMove& move : phase.moves)
            if (i >= plan.current && !hasArrived(move, status)) ++left;
        for (const LogIndex member : phase.members) {
            const auto found = known.find(member);
            if (found == known.end()) continue;
            steps += found->second.steps;
            left += found->second.left;
        }
    }
    shown.left = static_cast<std::uint32_t>(plan.isOpen() ? std::max<std::size_t>(left, 1) : 0);
    shown.steps = std::max(shown.left, static_cast<std::uint32_t>(steps));
    shown.obstacle = undoObstacle(plan, status, known);
    return shown;
}

std::vector<PlanPhase> inversePhases(const ClusterPlan& plan, const PlansByNumber& known)
{
    std::vector<PlanPhase> phases;
    for (auto phase = plan.phases.rbegin(); phase != plan.phases.rend(); ++phase) {
        PlanPhase partitions;
        PlanPhase shards;
        for (const PlannedPartitionMove& move : phase->moves) {
            partitions.moves.push_back({move.partition, move.to, move.from});
            for (const ShardId guest : move.guests)
                shards.steps.push_back({PlanStepKind::kMove, guest, move.to});
        }
        for (const LogIndex member : phase->members)
            if (!changedNothing(member, known)) shards.reverts.push_back(member);
        if (!partitions.moves.empty()) phases.push_back(std::move(partitions));
        if (!shards.steps.empty() || !shards.reverts.empty()) phases.push_back(std::move(shards));
    }
    return phases;
}

void stopPlan(ClusterPlan& plan, std::string outcome)
{
    for (PlanPhase& phase : plan.phases) {
        if (!phase.hasBegun) phase.moves.clear();
        phase.steps.clear();
        phase.reverts.clear();
    }
    plan.current = plan.phases.size();
    plan.head.outcome = std::move(outcome);
}

}  // namespace foreshard
