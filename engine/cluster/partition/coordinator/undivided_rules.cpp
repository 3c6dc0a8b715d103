#include "engine/cluster/partition/coordinator/undivided_rules.h"

#include <algorithm>

namespace foreshard {

void placeUndivided(const CoordinatorView& view, PartitionAssignment& row)
{
    if (std::exchange(row.owner, view.leader()) != view.leader()) ++row.epoch.value;
    row.guests.clear();
    for (const auto& [name, host] : view.hosts()) {
        if (name == row.owner || !host.machine.is(MachineRole::kNode)) continue;
        const bool isReachable = !host.isSilent && host.state != NodeState::kDead;
        row.guests.push_back(
            {name, host.machine.node, host.machine.place, isReachable, view.isLeaving(host)});
    }
}

bool servesUndivided(const CoordinatorView& view, const CoordinatorView::Host& host)
{
    if (!host.machine.is(MachineRole::kNode)) return false;
    const NodeSnapshot* const node = view.guestNode(0, host.machine.node);
    return node != nullptr && (node->shards > 0 || host.state != NodeState::kDead);
}

bool mayLeaveUndivided(const CoordinatorView& view, const GuestCore& guests,
                       const std::string& machine)
{
    const PartitionAssignment& row = view.table().rows.front();
    const PartitionGuest* const guest = row.guest(machine);
    const ClusterSnapshot& engine = view.partitions().front().summary;
    if (guest == nullptr || view.isLost(machine) || engine.state != EngineState::kRunning
        || guests.isDrained(row, *guest))
        return true;
    return std::ranges::none_of(view.hosts(), [&](const auto& other) {
        const CoordinatorView::Host& host = other.second;
        const auto node = std::ranges::find(engine.nodes, host.machine.node, &NodeSnapshot::id);
        return host.machine.is(MachineRole::kNode) && !view.isLost(other.first)
               && !view.isLeaving(host) && (node == engine.nodes.end() || !node->cordoned);
    });
}

}  // namespace foreshard
