#pragma once
// StandbyCore keeps standbys: nodes that follow a shard all the time, so that one of them owns it
// at once when its owner dies, without a restore. It chooses them, tells them what to follow, and
// lets them forget the outputs that the sink has. A node that a shard is moving to follows it, too,
// and goes first: the edge serves one follower of a shard. A standby is never on the host of its
// owner, and in another zone where it can be. Pure: effects say what is to be done.
#include "engine/common/base/time.h"
#include "engine/control/shards/placement.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/effects.h"
#include "engine/control/view/load_tracker.h"
#include "engine/common/model/standby.h"

#include <compare>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>

namespace foreshard {

class StandbyCore {
public:
    StandbyCore(const ControlView& view, const LoadTracker& loads, const Placement& placement)
        : view_(view), loads_(loads), placement_(placement)
    {
    }

    // `movesFollow`: see ControlOptions.
    void keep(StandbyFor which, bool movesFollow = true)
    {
        which_ = which;
        movesFollow_ = movesFollow;
    }
    bool movesFollow() const { return movesFollow_; }
    // Now and then: who follows what.
    void choose(Instant now);
    // The report comes from a node; `moving`: that shard is on its way to another one.
    void reconcile(Instant now, const NodeReport& report,
                   const std::function<bool(ShardId)>& moving, Effects& effects);

    // Nothing: the shard has none.
    std::optional<NodeId> of(ShardId shard) const;
    // It has everything that its owner had when it began to follow, in the epoch in force.
    bool isReady(ShardId shard) const;

private:
    struct Standby {
        NodeId node;
        Instant lastTold;
        FrameNo floor = 0;  // of outputs, that it was told
        FrameNo applied = 0;
        Instant moved;  // on from there, or was loading
    };

    // What a node has to do, with the shards that it follows.
    struct Burden {
        double load = 0;
        std::size_t standbys = 0;
        auto operator<=>(const Burden&) const = default;
    };

    bool isWanted(const ShardAssignment& owner) const;
    // Is it where it should be, or as near to that as it can?
    bool mayStay(const ShardAssignment& owner, NodeId standby) const;
    // Of the nodes that may have more.
    std::map<NodeId, Burden> open() const;
    const NodeShardReport* entryOf(ShardId shard, NodeId node) const;

    const ControlView& view_;
    const LoadTracker& loads_;
    const Placement& placement_;
    StandbyFor which_ = StandbyFor::kNone;
    bool movesFollow_ = true;
    std::map<ShardId, Standby> standbys_;
    Instant lastChoice_;
};

}  // namespace foreshard
