#pragma once
// PeakPlanner finds the split, moves or standby that prepare the shards for one forecast minute. It
// changes nothing. Pure.
#include "engine/control/memory/shard_outlook.h"
#include "engine/control/plans/move_budget.h"
#include "engine/control/shards/ownership_core.h"

#include <map>
#include <optional>
#include <set>
#include <string>

namespace foreshard {

struct Preparation {
    CommandBody body;
    ShardId shard;  // the busiest one that it concerns
    std::string command;
    std::string need;
    Ppm without = 0;  // the load that `need` names, without and with the preparation
    Ppm with = 0;
    Nanos duration{0};
    Nanos away{0};  // of a standby: the shard's recovery time without and with it
    Nanos awayWith{0};
    Minute due = 0;
    CapacityAction action = {};
};

class PeakPlanner {
public:
    // Faster moves are left to the balancer, which goes by measured load.
    static constexpr Nanos kSlow = 2s;

    struct Parts {
        const ControlView& view;
        const LoadTracker& loads;
        const OwnershipCore& ownership;
        const MoveBudget& budget;

        Nanos timeToMove(ShardId shard) const;
    };

    // `peak` outlives the planner.
    PeakPlanner(Parts parts, const ShardPeak& peak);

    // Of a shard that will be too much for one node.
    std::optional<Preparation> split(std::uint32_t wantedNodes) const;
    // Off a node that will be overloaded. `pinned` shards stay.
    std::optional<Preparation> moves(std::set<ShardId> pinned) const;
    // For a shard that will miss the recovery target.
    std::optional<Preparation> standby(Instant now) const;

private:
    using NodeLoads = std::map<NodeId, double>;

    double currentLoad(ShardId shard) const { return parts_.loads.of(shard).rate.load; }
    bool rises(ShardId shard) const;
    std::optional<NodeId> idlestExcept(const NodeLoads& nodes, NodeId except) const;
    std::string needOf(const std::string& subject, double load) const;

    Parts parts_;
    const ShardPeak& peak_;
    NodeLoads atPeak_;
    NodeLoads current_;
};

}  // namespace foreshard
