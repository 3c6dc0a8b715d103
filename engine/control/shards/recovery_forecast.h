#pragma once
// RecoveryForecast says how long each shard would be away if its node died now: found and loaded as
// fast as lately, then the records behind its checkpoint applied again at what they have cost. A
// node subscribes to its shards one behind the other, and is sent their frames in that order. Pure.
#include "engine/control/shards/ownership_core.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/load_tracker.h"

#include <map>
#include <vector>

namespace foreshard {

class RecoveryForecast {
public:
    RecoveryForecast(const ControlView& view, const LoadTracker& loads,
                     const OwnershipCore& ownership)
        : view_(view), loads_(loads), ownership_(ownership)
    {
    }

    struct Away {
        Nanos time{0};
        Nanos restored{0};  // without its standby, if it has one
        Nanos replay{0};    // of that, its own records
        // For the status. In a partition, the coordinator adds the time until a new worker runs.
        Nanos reported{0};
    };
    // Of every shard.
    std::map<ShardId, Away> all(Instant now) const;
    // Of the node's shards.
    std::map<ShardId, Away> of(NodeId node, Instant now) const;

private:
    struct Replay {
        ShardId shard;
        double seconds = 0;  // of work
    };
    struct Node {
        std::vector<Replay> replays;
        double load = 0;   // that arrives meanwhile
        double loads = 0;  // seconds, until it has all state
    };

    void add(const ShardAssignment& owner, Instant now, Node& node) const;
    void addTimes(const Node& node, std::map<ShardId, Away>& times) const;

    const ControlView& view_;
    const LoadTracker& loads_;
    const OwnershipCore& ownership_;
};

}  // namespace foreshard
