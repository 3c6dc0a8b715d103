#pragma once
// Makes the snapshot of one process that of a cluster.
#include "engine/common/model/status/snapshot.h"

#include <string>

namespace foreshard {

// A machine for each node; the first one leads, the last one is not heard.
inline void spreadOverMachines(ClusterSnapshot& snapshot)
{
    for (NodeSnapshot& node : snapshot.nodes) {
        const std::uint32_t i = node.id.value;
        const std::string number = std::to_string(i + 1);
        node.place = {"shop-" + number, "rack-" + std::to_string(i % 2 + 1)};
        snapshot.machines.push_back({"m" + number, "tcp://10.0.0." + number + ":7401", node.place,
                                     i < 3 ? "control,edge,node" : "node", "1.4.0", kProtocol,
                                     i + 1 == snapshot.nodes.size() ? 12'400 : 40, i == 0});
        snapshot.machines.back().node = i;
        if (i < 3) snapshot.machines.back().member = i;
    }
    snapshot.source.acknowledgement =
        "a record is on the disk of the edge and in the memory of two of three servers (JetStream "
        "2.9.10): it outlasts the loss of any one machine, not a power loss of all";
}

// Eight partitions on those machines. Partition 5 is failing.
inline void spreadOverPartitions(ClusterSnapshot& snapshot)
{
    spreadOverMachines(snapshot);
    snapshot.nodes.back().state = NodeState::kDead;
    for (std::uint32_t id = 0; id < 8; ++id) {
        const ShardSnapshot& shard = snapshot.shards.at(id);
        snapshot.partitions.push_back(
            {.id = id,
             .owner = snapshot.machines.at(id % 3).name,
             .state = id == 5 ? PartitionState::kFailing : PartitionState::kRunning,
             .inputs = "orders/" + std::to_string(id),
             .recordsPerSecond = shard.recordsPerSecond,
             .load = shard.actual,
             .forecast = shard.predicted,
             .stateBytes = 4'200'000,
             .uptimeSeconds = id == 5 ? 0.0 : 60.0,
             .problem = id == 5 ? "the disk is full" : ""});
    }
    snapshot.shards.clear();
}

}  // namespace foreshard
