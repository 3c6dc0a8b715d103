#pragma once
// The numbers by which clients know the shards, plans and proposals of all partitions. Pure.
#include "engine/common/base/error.h"
#include "engine/common/base/ids.h"
#include "engine/common/model/scaling/partition_snapshot.h"

#include <string_view>

namespace foreshard {

// 0 stays 0, which stands for no plan or proposal.
constexpr std::uint64_t numberInCluster(std::uint32_t partition, std::uint64_t number)
{
    return number == 0 ? 0 : std::uint64_t{partition} * kNumbersPerPartition + number;
}
constexpr ShardId shardInCluster(std::uint32_t partition, ShardId shard)
{
    return shard == kNoShard ? shard : ShardId{partition * kNumbersPerPartition + shard.value};
}
// Renumbers "shard 3", "plan 3" and "proposal 3" in a partition's message, except in quotes.
std::string textInCluster(std::uint32_t partition, std::string_view text);
// The same for the message, the advice and the values of an error.
Error errorInCluster(std::uint32_t partition, const Error& error);

}  // namespace foreshard
