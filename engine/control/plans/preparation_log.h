#pragma once
// PreparationLog records each shard action that was taken ahead of the load, and what followed:
// when the action was complete, when the load came, and when the balancer would have reacted. Pure.
#include "engine/control/plans/peak_planner.h"

#include <map>
#include <set>
#include <vector>

namespace foreshard {

class PreparationLog {
public:
    PreparationLog(PeakPlanner::Parts parts, BlobStore& blobs);

    // Before the preparation changes the shard map.
    void add(const Preparation& preparation, std::int64_t nowMs);
    void evaluate(std::int64_t nowMs);

    const std::vector<CapacityAction>& actions() const { return actions_; }
    // The shards that were prepared for a load that has not come yet.
    std::set<ShardId> waiting() const;

private:
    struct Watch {
        std::int64_t untilMs = 0;
        LogIndex version = 0;
        ShardId firstNew;            // shards from this one on come from later splits
        std::set<ShardId> prepared;  // named by the action
        std::set<ShardId> onNode;    // of the shard, before the action
        bool standby = false;
    };

    // Includes the shards that were split off since.
    double loadOf(const std::set<ShardId>& shards, const Watch& watch) const;
    bool isComplete(ShardId shard, const Watch& watch) const;
    void store();

    PeakPlanner::Parts parts_;
    BlobStore& blobs_;
    std::vector<CapacityAction> actions_;
    std::map<std::uint64_t, Watch> watches_;  // by action
};

}  // namespace foreshard
