#include "ui/board/requested_moves.h"

#include <algorithm>

namespace foreshard::ui {

void RequestedMoves::sent(const MoveCommand& move, std::uint64_t command,
                          const ClusterSnapshot& snapshot)
{
    PlanId newest;
    for (const MoveSnapshot& known : snapshot.moves)
        newest = std::max(newest, known.plan);
    for (const ShardId shard : move.shards)
        requests_[shard] = {move.to, command, newest};
}

void RequestedMoves::answered(const CommandReply& reply)
{
    if (!reply.ok)
        std::erase_if(requests_, [&](const auto& one) { return one.second.command == reply.id; });
    for (auto& [shard, request] : requests_)
        if (request.command == reply.id) request.version = reply.version;
}

void RequestedMoves::settle(const ClusterSnapshot& snapshot)
{
    moving_.clear();
    for (const MoveSnapshot& move : snapshot.moves) {
        if (!isOver(move.phase)) moving_[move.shard] = move.to;
        const auto request = requests_.find(move.shard);
        if (request != requests_.end() && move.plan > request->second.newestPlan)
            requests_.erase(request);
    }
    std::erase_if(requests_, [&](const auto& one) {
        return one.second.version != 0 && snapshot.raft.applied >= one.second.version;
    });
    for (const ShardSnapshot& shard : snapshot.shards)
        if (requestedTarget(shard.id) == shard.node) requests_.erase(shard.id);
}

std::optional<NodeId> RequestedMoves::requestedTarget(ShardId shard) const
{
    const auto found = requests_.find(shard);
    return found == requests_.end() ? std::optional<NodeId>() : found->second.to;
}

std::optional<NodeId> RequestedMoves::movingTarget(ShardId shard) const
{
    const auto found = moving_.find(shard);
    return found == moving_.end() ? std::optional<NodeId>() : found->second;
}

}  // namespace foreshard::ui
