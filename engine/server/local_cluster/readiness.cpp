#include "engine/server/local_cluster/readiness.h"

#include <algorithm>

namespace foreshard {
namespace {

bool hasStarted(const ClusterSnapshot& snapshot, const Machine& machine)
{
    const auto isUp = [&machine](const NodeSnapshot& node) {
        return node.id == machine.node && node.state == NodeState::kUp;
    };
    const auto votes = [&machine](const RaftMemberSnapshot& member) {
        return member.id == machine.member.value && member.role != RaftRole::kLearner;
    };
    return std::ranges::any_of(snapshot.nodes, isUp)
           && (!machine.is(MachineRole::kControl)
               || std::ranges::any_of(snapshot.raft.members, votes));
}

}  // namespace

std::optional<StartObstacle> startObstacle(const ClusterSnapshot& snapshot,
                                           const std::vector<Machine>& machines)
{
    for (const Machine& machine : machines)
        if (!hasStarted(snapshot, machine))
            return StartObstacle{machine.name, "machine " + machine.name + " is not ready"};
    std::optional<StartObstacle> obstacle;
    for (const PartitionSnapshot& row : snapshot.partitions) {
        if (row.state == PartitionState::kRunning || row.state == PartitionState::kDone) continue;
        const std::string text = partitionName(row.id) + " is " + nameOf(row.state);
        if (row.state != PartitionState::kUnassigned && !row.problem.empty())
            return StartObstacle{row.owner, text + ": " + row.problem, true};
        if (!obstacle) obstacle = StartObstacle{row.owner, text};
    }
    return obstacle;
}

bool arePartitionsSpread(const ClusterSnapshot& snapshot, const std::vector<Machine>& machines)
{
    std::ptrdiff_t fewest = std::ssize(snapshot.partitions);
    std::ptrdiff_t most = 0;
    for (const Machine& machine : machines) {
        const std::ptrdiff_t owned =
            std::ranges::count(snapshot.partitions, machine.name, &PartitionSnapshot::owner);
        fewest = std::min(fewest, owned);
        most = std::max(most, owned);
    }
    return most - fewest <= 1;
}

}  // namespace foreshard
