#pragma once
// Everything in which an undivided cluster (docs/internals/undivided.md) differs from a partitioned
// one. Components read the value that concerns them, and do not ask for the kind of cluster. Pure.
#include "engine/common/model/cluster.h"

#include <string_view>

namespace foreshard {

struct ClusterRules {
    // The job gets shuffles, and each partition its share of the sources and sinks.
    bool dividesJob = true;
    // Of the machines that may own a partition.
    MachineRole ownerRole = MachineRole::kNode;
    // The leader owns the job, which moves only with the leadership.
    bool followsLeader = false;
    // Every node is a guest, and the engine instead of the coordinator places shards on them,
    // watches them, answers the clients and records the history.
    bool engineManagesNodes = false;
    // Otherwise only the machines with the role control know the job's settings.
    bool nodesHaveSettings = true;
    // The job's files are in the machine's own directory, and are not a cache.
    bool usesMachineFolder = false;
    // By default, in the buffer boxes and in backups.
    bool keepsAllInput = false;
    std::string_view defaultPolicy = "target:5s";
    // What the policy `promise` stands for. A successor fetches from the broker what follows the
    // checkpoints, which is slower than the local replay that a promise assumes.
    std::string_view plainPromise = "promise:1s,10%,4MB";

    friend bool operator==(const ClusterRules&, const ClusterRules&) = default;
};

inline constexpr ClusterRules kPartitionedRules;
// Detecting a failure and waiting for a restart already exceed the 1 s target of one process.
inline constexpr ClusterRules kUndividedRules{.dividesJob = false,
                                              .ownerRole = MachineRole::kEdge,
                                              .followsLeader = true,
                                              .engineManagesNodes = true,
                                              .nodesHaveSettings = false,
                                              .usesMachineFolder = true,
                                              .keepsAllInput = true,
                                              .defaultPolicy = "promise:3s",
                                              .plainPromise = "promise:3s"};

inline const ClusterRules& rulesOf(const Roster& roster)
{
    return roster.partitions == 0 ? kUndividedRules : kPartitionedRules;
}

}  // namespace foreshard
