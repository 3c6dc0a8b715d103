#pragma once
// The moves that the board has sent and no snapshot shows yet, and those in progress. Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"

#include <cstdint>
#include <map>
#include <optional>

namespace foreshard::ui {

class RequestedMoves {
public:
    void sent(const MoveCommand& move, std::uint64_t command, const ClusterSnapshot& snapshot);
    // A refusal or a timeout ends the request.
    void answered(const CommandReply& reply);
    void settle(const ClusterSnapshot& snapshot);

    std::optional<NodeId> requestedTarget(ShardId shard) const;
    std::optional<NodeId> movingTarget(ShardId shard) const;

private:
    struct Request {
        NodeId to;
        std::uint64_t command = 0;
        PlanId newestPlan;     // when the request was sent
        LogIndex version = 0;  // of the log after the command; 0: no reply yet
    };

    std::map<ShardId, Request> requests_;
    std::map<ShardId, NodeId> moving_;
};

}  // namespace foreshard::ui
