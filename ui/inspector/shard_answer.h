#pragma once
// What somebody wants to know of a shard or a node first, in sentences. Pure.
#include "engine/common/model/status/snapshot.h"

#include <QString>

#include <vector>

namespace foreshard::ui {

// Why its interval is what it is, and what comes if its node dies now, or since it has.
QString answerOf(const ShardSnapshot& shard, const ClusterSnapshot& snapshot);

// What makes a node busy, and what comes if it dies now.
QString answerOf(const NodeSnapshot& node, const ClusterSnapshot& snapshot);
QString answerOf(const PartitionSnapshot& partition);
// A line each for its stage and its partition, if it has them.
QString placeOfShard(const ShardSnapshot& shard, const ClusterSnapshot& snapshot);

// Sums of shards that are selected together.
struct ShardSums {
    std::size_t shards = 0;
    Ppm load = 0;
    Ppm predicted = 0;
    double recordsPerSecond = 0;
    double bytesPerSecond = 0;
    std::uint64_t bufferedBytes = 0;
    std::uint64_t bufferedRecords = 0;
    std::int64_t recoveryMsMost = 0;
    std::size_t nodes = 0;  // that have them
};
ShardSums sumsOf(const ClusterSnapshot& snapshot, const std::vector<ShardId>& shards);

}  // namespace foreshard::ui
