#pragma once
// Placement knows where nodes stand, which of them stay away, and where the shards of those are to
// go. It goes by level: by what the node table and the shard map say now, so it needs nothing of an
// earlier control. Until it is given places or a time to wait, all nodes are alike and always come
// back. It changes nothing; OwnershipCore does. Pure.
#include "engine/common/base/time.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/load_tracker.h"
#include "engine/common/model/status/machine_snapshot.h"

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace foreshard {

// All nodes, one of each zone in turn: any beginning of it is even over the zones.
std::vector<NodeId> acrossZones(const std::vector<NodePlace>& places);

class Placement {
public:
    // A node that has reported a failure gets nothing for so long, unless there is no other.
    static constexpr Nanos kAils = 5min;
    // A dead node is started once more after so long, and then after twice as long each time.
    static constexpr Nanos kTriesAgain = 3s;

    // How much fails together with two nodes.
    enum class Distance : std::uint8_t {
        kSameHost,
        kSameZone,  // or nobody has said
        kOtherZone
    };
    struct Absence {
        RestoreCause cause = RestoreCause::kNodeSilent;
        Instant since;    // its last sign of life
        Instant noticed;  // by control
        Instant tried;    // to start it
        Nanos pause = kTriesAgain;
        bool away = false;     // nobody waits for it any more
        LogIndex emptyAt = 0;  // version of the shard map at which it was seen to have no shard
    };

    Placement(const ControlView& view, const LoadTracker& loads) : view_(view), loads_(loads) {}

    // See ControlOptions. A node that `places` lacks has none.
    void set(std::vector<NodePlace> places, std::optional<Nanos> spreadAfter);
    // Does nothing unless hasPlaces().
    void locate(NodeId node, const NodePlace& place);
    // The node has left; its number may be reused.
    void forget(NodeId node);
    bool hasPlaces() const { return !places_.empty(); }
    bool spreads() const { return spreadAfter_.has_value(); }
    NodePlace placeOf(NodeId node) const;
    Distance between(NodeId a, NodeId b) const;

    // To be called with every tick, and when a node has died.
    void watch(Instant now);
    // It has said that it cannot go on. True: for the first time lately.
    bool noteFailed(Instant now, NodeId node);
    // Of a node that was started again and does not come up. True: it is time for another try.
    bool takeTry(Instant now, NodeId node);

    // Not in service; or, if spreads(), dead, and it may never come back.
    bool isGone(NodeId node) const;
    // Gone for so long that nobody waits for it.
    bool isAway(NodeId node) const;
    // Up, and nothing speaks against giving it more.
    bool isOpen(NodeId node) const;
    Nanos upFor(Instant now, NodeId node) const;
    // REQUIRES: the node owns a stranded() shard.
    const Absence& absenceOf(NodeId node) const { return absent_.at(node); }

    // Whose owners are away.
    std::vector<ShardId> stranded();
    // These shards with their next nodes and boxes: by load, speed and count, and even over zones
    // among nodes that are as good. Those in the middle of a split or merge stay together. Empty:
    // no node is up.
    std::vector<ShardAssignment> homesFor(const std::vector<ShardId>& shards) const;

private:
    bool isUp(NodeId node) const;

    const ControlView& view_;
    const LoadTracker& loads_;
    std::vector<NodePlace> places_;
    std::optional<Nanos> spreadAfter_;
    std::map<NodeId, Absence> absent_;
    std::map<NodeId, Instant> upSince_;
    std::map<NodeId, Instant> failedAt_;
    std::optional<Instant> anyUpSince_;
};

}  // namespace foreshard
