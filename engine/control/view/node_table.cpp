#include "engine/control/view/node_table.h"

#include <algorithm>

namespace foreshard {
namespace {

bool before(const NodeShardReport& entry, ShardId shard) { return entry.shard < shard; }

}  // namespace

NodeTable::NodeTable(std::uint32_t nodes, Nanos patience) : patience_(patience)
{
    for (std::uint32_t i = 0; i < nodes; ++i)
        nodes_[NodeId{i}];
}

void NodeTable::find(NodeId node, std::uint32_t incarnation)
{
    nodes_.at(node).handled = std::max(nodes_.at(node).handled, incarnation);
}

void NodeTable::add(NodeId node, std::uint32_t incarnation, Instant now)
{
    Node& added = nodes_[node];
    // Late reports of the seat's previous occupant are ignored.
    added.handled = added.report.incarnation = incarnation;
    added.lastHeard = now;
}

const NodeTable::Node& NodeTable::of(NodeId node) const
{
    static const Node kVacant = [] {
        Node vacant;
        vacant.state = NodeState::kDead;
        vacant.restarting = true;
        return vacant;
    }();
    const auto found = nodes_.find(node);
    return found == nodes_.end() ? kVacant : found->second;
}

bool NodeTable::heard(const NodeReport& report, Instant now)
{
    Node& node = nodes_.at(report.node);
    if (report.incarnation < node.report.incarnation) return false;
    node.report = report;
    // A node reports in this order; reported() relies on it.
    std::vector<NodeShardReport>& shards = node.report.shards;
    if (!std::ranges::is_sorted(shards, {}, &NodeShardReport::shard))
        std::ranges::sort(shards, {}, &NodeShardReport::shard);
    if (!shards.empty() && shards.back().shard.value >= positions_.size())
        positions_.resize(std::size_t{shards.back().shard.value} + 1);
    for (std::uint32_t i = 0; i < shards.size(); ++i)
        positions_[shards[i].shard.value] = i;
    node.lastHeard = newestHeard_ = now;
    node.silence.end();
    return true;
}

std::optional<NodeTable::Return> NodeTable::takeReturn(const NodeReport& report, Instant now)
{
    Node& node = nodes_.at(report.node);
    if (report.incarnation == node.handled) return std::nullopt;
    node.handled = report.incarnation;
    const std::optional<RestoreCause> cause = std::exchange(node.downCause, std::nullopt);
    if (!cause) return Return{report.node, RestoreCause::kNodeSilent, now};  // nobody saw it go
    return Return{report.node, *cause, node.downSince};
}

void NodeTable::noteUp(const NodeReport& report, std::uint32_t newest)
{
    // A report of the life before may come late.
    if (report.incarnation != newest) return;
    Node& node = nodes_.at(report.node);
    node.state = NodeState::kUp;
    node.restarting = false;
}

std::vector<NodeId> NodeTable::tick(Instant now, Nanos ran, const std::vector<NodePulse>& pulses)
{
    std::vector<NodeId> silent;
    for (auto& [id, node] : nodes_) {
        if (node.lastHeard.nanos == 0) node.lastHeard = now;
        node.silence.tick(ran, pulses.at(id.value));
        // A restart that did not come up is tried again.
        if (node.silence.span() < (node.restarting ? 4 : 1) * patience_) continue;
        noteDown(node, RestoreCause::kNodeSilent, now - node.silence.span());
        silent.push_back(id);
    }
    return silent;
}

void NodeTable::noteKilled(NodeId node, Instant now)
{
    noteDown(nodes_.at(node), RestoreCause::kNodeKilled, now);
}

void NodeTable::noteDown(Node& node, RestoreCause cause, Instant since)
{
    node.state = NodeState::kDead;
    node.restarting = true;
    node.downCause = cause;
    node.downSince = since;
    node.silence.end();  // counts anew for the next incarnation
}

const NodeShardReport* NodeTable::reported(const AssignmentState& assignment, ShardId shard) const
{
    const auto owner = assignment.shards.find(shard);
    return owner == assignment.shards.end() ? nullptr : reported(owner->second);
}

const NodeShardReport* NodeTable::reported(const ShardAssignment& owner) const
{
    const ShardId shard = owner.shard;
    const auto node = nodes_.find(owner.node);
    if (node == nodes_.end() || shard.value >= positions_.size()) return nullptr;
    const std::vector<NodeShardReport>& shards = node->second.report.shards;
    const std::uint32_t at = positions_[shard.value];
    const auto entry = at < shards.size() && shards[at].shard == shard
                           ? shards.begin() + at
                           : std::lower_bound(shards.begin(), shards.end(), shard, before);
    const bool found = entry != shards.end() && entry->shard == shard;
    return found && entry->epoch == owner.epoch ? &*entry : nullptr;
}

}  // namespace foreshard
