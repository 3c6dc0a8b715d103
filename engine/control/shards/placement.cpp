#include "engine/control/shards/placement.h"

#include <algorithm>
#include <set>
#include <string>
#include <tuple>
#include <utility>

namespace foreshard {
namespace {

// What a shard weighs beside its load, so that idle ones are spread, too: they may wake up.
constexpr double kIdlePpm = 100;
constexpr double kPartOfMean = 0.25;
constexpr double kAsGood = 1.02;  // times the load of the best node
constexpr Nanos kPauseMax = 24h;

// The nodes that may get shards, with what they have.
class Scales {
public:
    Scales(const ControlView& view, const LoadTracker& loads) : loads_(loads)
    {
        double sum = 0;
        for (const auto& [id, shard] : view.assignment.shards)
            sum += loads.planned(id).p50;
        least_ += kPartOfMean * sum / static_cast<double>(view.assignment.shards.size());
    }

    void offer(NodeId node, const std::string& zone) { nodes_[node].inZone = &zones_[zone]; }
    bool empty() const { return nodes_.empty(); }
    bool has(NodeId node) const { return nodes_.contains(node); }
    double weightOf(ShardId shard) const { return least_ + loads_.planned(shard).p50; }

    void put(const ShardAssignment& shard, NodeId on)
    {
        const auto node = nodes_.find(on);
        if (node == nodes_.end()) return;
        node->second.load += weightOf(shard.shard) * loads_.speeds().costRatio(shard.node, on);
        ++*node->second.inZone;
    }

    NodeId bestFor(const ShardAssignment& shard) const
    {
        const double weight = weightOf(shard.shard);
        std::vector<std::tuple<std::size_t, double, NodeId>> after;
        for (const auto& [id, node] : nodes_)
            after.emplace_back(*node.inZone,
                               node.load + weight * loads_.speeds().costRatio(shard.node, id), id);
        const auto load = [](const auto& one) { return std::get<double>(one); };
        const double good = kAsGood * load(std::ranges::min(after, {}, load));
        std::erase_if(after, [&](const auto& one) { return load(one) > good; });
        return std::get<NodeId>(std::ranges::min(after));
    }

private:
    struct Node {
        double load = 0;
        std::size_t* inZone = nullptr;  // shards
    };

    const LoadTracker& loads_;
    double least_ = kIdlePpm;
    std::map<std::string, std::size_t> zones_;
    std::map<NodeId, Node> nodes_;
};

// The shard that it gets its state from or gives it to, while that is to come; null: none.
const ShardAssignment* kinOf(const ControlView& view, const ShardAssignment& shard)
{
    if (shard.into.there()) return view.owner(shard.into.shard);
    return isBorn(view.state, shard) ? nullptr : view.owner(shard.parent.shard);
}

}  // namespace

std::vector<NodeId> acrossZones(const std::vector<NodePlace>& places)
{
    std::map<std::string, std::uint32_t> seen;
    std::set<std::pair<std::uint32_t, NodeId>> turns;
    for (NodeId node{0}; node.value < places.size(); ++node.value)
        turns.emplace(seen[places[node.value].zone]++, node);
    std::vector<NodeId> nodes;
    for (const auto& [turn, node] : turns)
        nodes.push_back(node);
    return nodes;
}

void Placement::set(std::vector<NodePlace> places, std::optional<Nanos> spreadAfter)
{
    places_ = std::move(places);
    spreadAfter_ = spreadAfter;
}

void Placement::locate(NodeId node, const NodePlace& place)
{
    if (!hasPlaces()) return;
    if (node.value >= places_.size()) places_.resize(std::size_t{node.value} + 1);
    places_[node.value] = place;
}

void Placement::forget(NodeId node)
{
    absent_.erase(node);
    upSince_.erase(node);
    failedAt_.erase(node);
}

NodePlace Placement::placeOf(NodeId node) const
{
    return node.value < places_.size() ? places_[node.value] : NodePlace{};
}

Placement::Distance Placement::between(NodeId a, NodeId b) const
{
    if (a == b) return Distance::kSameHost;
    if (std::max(a, b).value >= places_.size()) return Distance::kSameZone;
    const NodePlace& one = places_[a.value];
    const NodePlace& other = places_[b.value];
    if (!one.host.empty() && one.host == other.host) return Distance::kSameHost;
    const bool named = !one.zone.empty() && !other.zone.empty();
    return named && one.zone != other.zone ? Distance::kOtherZone : Distance::kSameZone;
}

void Placement::watch(Instant now)
{
    if (!spreads() && !hasPlaces()) return;
    std::erase_if(failedAt_, [now](const auto& one) { return now - one.second >= kAils; });
    for (const auto& [id, node] : view_.nodes.all()) {
        if (node.state == NodeState::kUp) {
            upSince_.try_emplace(id, now);
            absent_.erase(id);
        } else if (node.state == NodeState::kDead) {
            upSince_.erase(id);
            const RestoreCause cause = node.downCause.value_or(RestoreCause::kNodeSilent);
            absent_.try_emplace(id, Absence{cause, node.downSince, now, now});
        }
    }
    if (upSince_.empty()) anyUpSince_.reset();
    if (!upSince_.empty() && !anyUpSince_) anyUpSince_ = now;
    for (auto& [id, absence] : absent_) {
        // When all were dead, the first that is back is seldom the only one. And one that has
        // failed would be back at once, to fail again.
        absence.away = spreads() && anyUpSince_
                       && (now - std::max(absence.noticed, *anyUpSince_) >= *spreadAfter_
                           || failedAt_.contains(id));
    }
}

bool Placement::noteFailed(Instant now, NodeId node)
{
    return failedAt_.insert_or_assign(node, now).second;
}

bool Placement::takeTry(Instant now, NodeId node)
{
    const auto found = absent_.find(node);
    if (found == absent_.end() || now - found->second.tried < found->second.pause) return false;
    found->second.tried = now;
    found->second.pause = std::min(2 * found->second.pause, kPauseMax);
    return true;
}

bool Placement::isUp(NodeId node) const
{
    return view_.nodes.has(node) && view_.nodes.of(node).state == NodeState::kUp;
}

bool Placement::isGone(NodeId node) const
{
    return !view_.nodes.has(node) || (spreads() && view_.nodes.of(node).state == NodeState::kDead);
}

bool Placement::isAway(NodeId node) const
{
    if (!view_.nodes.has(node)) return true;
    const auto found = absent_.find(node);
    return found != absent_.end() && found->second.away && isGone(node);
}

bool Placement::isOpen(NodeId node) const
{
    return isUp(node) && !view_.assignment.cordoned.contains(node) && !failedAt_.contains(node)
           && !view_.nodes.of(node).draining;
}

Nanos Placement::upFor(Instant now, NodeId node) const
{
    const auto found = upSince_.find(node);
    return found == upSince_.end() ? Nanos{0} : now - found->second;
}

std::vector<ShardId> Placement::stranded()
{
    const LogIndex version = view_.assignment.version;
    std::set<NodeId> nodes;
    for (auto& [id, absence] : absent_)
        if (isAway(id) && std::exchange(absence.emptyAt, version) != version) nodes.insert(id);
    std::vector<ShardId> shards;
    if (nodes.empty()) return shards;
    for (const auto& [id, shard] : view_.assignment.shards) {
        if (!nodes.contains(shard.node)) continue;
        absent_.at(shard.node).emptyAt = 0;
        shards.push_back(id);
    }
    return shards;
}

std::vector<ShardAssignment> Placement::homesFor(const std::vector<ShardId>& shards) const
{
    Scales scales(view_, loads_);
    // The open ones; else those that are only cordoned; else whatever is up.
    for (int choice = 0; choice < 3 && scales.empty(); ++choice) {
        for (const auto& [id, node] : view_.nodes.all()) {
            const bool sound = choice == 2 || (choice == 1 && !failedAt_.contains(id));
            if (isOpen(id) || (isUp(id) && sound)) scales.offer(id, placeOf(id).zone);
        }
    }
    if (scales.empty()) return {};
    for (const auto& [id, shard] : view_.assignment.shards)
        scales.put(shard, shard.node);
    for (const auto& [node, shard] : view_.followed())  // they do all that the owner does
        scales.put(*view_.owner(shard), node);
    // The heaviest first, while there is a choice; last, those that go where another one is.
    std::set<std::tuple<bool, double, ShardId>> order;
    for (const ShardId id : shards)
        order.emplace(kinOf(view_, *view_.owner(id)) != nullptr, -scales.weightOf(id), id);
    std::map<ShardId, NodeId> homes;
    for (const auto& [hasKin, weight, id] : order) {
        const ShardAssignment& shard = *view_.owner(id);
        std::optional<NodeId> beside;
        if (const ShardAssignment* kin = kinOf(view_, shard))
            beside = homes.contains(kin->shard) ? homes.at(kin->shard) : kin->node;
        homes[id] = beside && scales.has(*beside) ? *beside : scales.bestFor(shard);
        scales.put(shard, homes[id]);
    }
    std::vector<ShardAssignment> placed;
    for (const auto& [id, node] : homes) {
        placed.push_back(*view_.owner(id));
        placed.back().node = node;
        placed.back().box = BoxId{node.value};
    }
    return placed;
}

}  // namespace foreshard
