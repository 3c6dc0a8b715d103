#pragma once
// The partitions of a partitioned cluster, as clients see and address them.
#include "engine/common/base/ids.h"
#include "engine/common/model/load.h"

namespace foreshard {

inline constexpr std::uint32_t kNoPartition = UINT32_MAX;

enum class PartitionState : std::uint8_t {
    kUnassigned = 0,  // no reachable machine owns the partition
    kStarting = 1,    // until every shard is live
    kRunning = 2,
    kMoving = 3,   // the owner is stopping its worker
    kFailing = 4,  // the worker has exited, or cannot use its disk or the broker
    kDone = 5
};
template <>
inline constexpr std::array kNames<PartitionState> = {"unassigned", "starting", "running",
                                                      "moving",     "failing",  "done"};

struct PartitionSnapshot {
    std::uint32_t id = 0;
    std::string owner = {};   // a machine's name; empty: none yet
    std::string target = {};  // of a move in progress
    Epoch epoch = {};
    PartitionState state = PartitionState::kUnassigned;
    std::string inputs = {};  // the first few input partitions or files: "orders/0, orders/4"
    std::uint64_t inputCount = 0;
    double recordsPerSecond = 0;
    std::uint64_t lagRecords = 0;  // unread or unapplied
    std::int64_t lagMs = 0;
    std::int64_t p99Micros = 0;
    Ppm load = 0;  // of all its shards
    Ppm forecast = 0;
    std::uint32_t shards = 0;
    std::uint64_t stateBytes = 0;
    std::uint64_t recordsApplied = 0;
    std::uint64_t restores = 0;  // shard restores by the current worker, including its start
    std::uint32_t restarts = 0;  // of the worker, in this epoch
    double uptimeSeconds = 0;    // of the current worker
    std::string problem = {};
    std::uint32_t logReplicas = 0;  // of the partition log in the broker; 0: unknown
    // In a worker's summary: the longest estimate of its shards. In the cluster's status: how long
    // the partition would pause if its machine were lost now.
    std::int64_t recoveryEstimateMs = 0;
    std::int64_t movePauseMs = 0;  // the estimated pause if the partition moved now; 0: unknown
    friend bool operator==(const PartitionSnapshot&, const PartitionSnapshot&) = default;
};

// Clients and sinks know shard s of partition p by the number p * kNumbersPerPartition + s.
inline constexpr std::uint32_t kNumbersPerPartition = 1'000'000;
constexpr std::uint32_t partitionOfShard(ShardId shard)
{
    return shard.value / kNumbersPerPartition;
}
// A step of a plan: the partition moves, with the shards that are on its owner.
struct PartitionStep {
    std::uint32_t partition = 0;
    NodeId to;
    friend bool operator==(const PartitionStep&, const PartitionStep&) = default;
};

struct MovePartitionCommand {
    std::uint32_t partition = 0;
    std::string machine;  // empty: the least loaded other machine
};

inline std::string partitionName(std::uint32_t id) { return "partition " + std::to_string(id); }

}  // namespace foreshard
