#pragma once
// NodeTable is what control knows of every node: its newest report, whether it lives, and why the
// life before ended. It decides when a node has said nothing for too long. Pure: time and pulses
// arrive with each call.
#include "engine/common/base/time.h"
#include "engine/control/view/silence.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/message.h"

#include <map>
#include <optional>
#include <vector>

namespace foreshard {

class NodeTable {
public:
    struct Node {
        NodeState state = NodeState::kStarting;
        NodeReport report;
        Instant lastHeard;
        Silence silence;
        // The incarnation whose shards have their epochs already. The first one's are in the entry
        // of the start; when a later one is heard first, the first may have run all the same.
        std::uint32_t handled = 1;
        std::optional<RestoreCause> downCause;  // why the next incarnation will start
        Instant downSince;
        bool restarting = false;
        bool draining = false;  // about to leave: receives no shards
    };
    // A node lives again: why its life before ended, and when.
    struct Return {
        NodeId node;
        RestoreCause cause = RestoreCause::kNodeSilent;
        Instant downSince;
    };

    NodeTable(std::uint32_t nodes, Nanos patience);

    // A later control than the first of an engine finds nodes in this incarnation; the epochs of
    // its start are theirs already.
    void find(NodeId node, std::uint32_t incarnation);
    // False for a report that comes late, from a dead incarnation: nothing of it is taken.
    bool heard(const NodeReport& report, Instant now);
    // Once per incarnation: it lives in the place of another one, whose shards it must get anew.
    // REQUIRES: heard(report) was true.
    std::optional<Return> takeReturn(const NodeReport& report, Instant now);
    // `newest`: the incarnation that was started last.
    void noteUp(const NodeReport& report, std::uint32_t newest);
    // Those that have been silent for too long by now; each is down from here on and is to be
    // started again. `ran`: for how long of the time since the last call control itself ran.
    std::vector<NodeId> tick(Instant now, Nanos ran, const std::vector<NodePulse>& pulses);
    void noteKilled(NodeId node, Instant now);
    // Puts a node into service in this incarnation.
    void add(NodeId node, std::uint32_t incarnation, Instant now);
    void remove(NodeId node) { nodes_.erase(node); }
    void setDraining(NodeId node, bool draining) { nodes_.at(node).draining = draining; }

    // A node that is not in service reads as dead.
    const Node& of(NodeId node) const;
    const std::map<NodeId, Node>& all() const { return nodes_; }
    bool has(NodeId node) const { return nodes_.contains(node); }
    // False for one that has said nothing for `silence` while others have.
    bool isHeard(NodeId node, Nanos silence) const
    {
        return newestHeard_ - of(node).lastHeard <= silence;
    }
    // What the shard's owner last said of it in the epoch in force; null when it said nothing yet.
    const NodeShardReport* reported(const AssignmentState& assignment, ShardId shard) const;
    const NodeShardReport* reported(const ShardAssignment& owner) const;

private:
    void noteDown(Node& node, RestoreCause cause, Instant since);

    Nanos patience_;
    std::map<NodeId, Node> nodes_;  // those in service
    Instant newestHeard_;
    std::vector<std::uint32_t> positions_;  // of each shard in the last report that named it
};

}  // namespace foreshard
