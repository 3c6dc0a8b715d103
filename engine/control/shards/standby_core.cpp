#include "engine/control/shards/standby_core.h"

#include "engine/common/base/slow_pace.h"
#include "engine/storage/control_log/unsettled.h"
#include "engine/control/shards/assign_message.h"
#include "engine/common/model/addresses.h"

#include <algorithm>

namespace foreshard {
namespace {

using Distance = Placement::Distance;

constexpr Nanos kChooseEvery = 500ms;
constexpr Nanos kTellAgain = 200ms;
constexpr Nanos kStuck = 1s;
constexpr Nanos kStandsStill = 300ms;  // a node that reports every 50 ms

}  // namespace

bool StandbyCore::isWanted(const ShardAssignment& owner) const
{
    if (owner.standby != StandbyWish::kAuto) return owner.standby == StandbyWish::kOn;
    if (which_ == StandbyFor::kAll) return true;
    // A shard whose load is at the border keeps the one it has.
    const LoadClass now = loads_.of(owner.shard).loadClass;
    const bool had = standbys_.contains(owner.shard);
    return which_ == StandbyFor::kHigh
           && (now == LoadClass::kHigh || (had && now == LoadClass::kMedium));
}

bool StandbyCore::mayStay(const ShardAssignment& owner, NodeId standby) const
{
    const Distance distance = placement_.between(owner.node, standby);
    if (distance == Distance::kSameHost) return false;
    if (view_.nodes.of(standby).state == NodeState::kDead) return false;
    if (view_.nodes.of(standby).draining) return false;
    if (!placement_.hasPlaces()) return true;
    // Whoever cordons a machine is about to switch it off.
    if (view_.assignment.cordoned.contains(standby)) return false;
    if (distance == Distance::kOtherZone || placement_.isGone(owner.node)) return true;
    return std::ranges::none_of(view_.nodes.all(), [&](const auto& node) {
        return placement_.between(owner.node, node.first) == Distance::kOtherZone
               && placement_.isOpen(node.first);
    });
}

std::map<NodeId, StandbyCore::Burden> StandbyCore::open() const
{
    std::map<NodeId, Burden> nodes;
    for (const auto& [id, node] : view_.nodes.all())
        if (placement_.isOpen(id)) nodes[id];
    const auto add = [&nodes](NodeId id, double load, std::size_t standbys) {
        const auto node = nodes.find(id);
        if (node == nodes.end()) return;
        node->second.load += load;
        node->second.standbys += standbys;
    };
    for (const auto& [id, owner] : view_.assignment.shards)
        add(owner.node, loads_.planned(id).p50, 0);
    for (const auto& [id, standby] : standbys_) {
        const double cost = loads_.speeds().costRatio(view_.owner(id)->node, standby.node);
        add(standby.node, loads_.planned(id).p50 * cost, 1);
    }
    return nodes;
}

void StandbyCore::choose(Instant now)
{
    const std::uint32_t pace = standbys_.empty() ? slowPace(view_.assignment.shards.size()) : 1;
    if (now - lastChoice_ < kChooseEvery * pace) return;
    lastChoice_ = now;
    std::erase_if(standbys_, [this](const auto& one) {
        const ShardAssignment* owner = view_.owner(one.first);
        return owner == nullptr || !isWanted(*owner) || !mayStay(*owner, one.second.node);
    });
    std::optional<std::map<NodeId, Burden>> nodes;  // that may have more
    for (const auto& [id, owner] : view_.assignment.shards) {
        if (standbys_.contains(id) || owner.into.there() || !isWanted(owner)) continue;
        if (!nodes) nodes = open();
        auto best = nodes->end();
        Distance farthest = Distance::kSameZone;
        for (auto node = nodes->begin(); node != nodes->end(); ++node) {
            const Distance distance = placement_.between(owner.node, node->first);
            const bool idler = best == nodes->end() || node->second < best->second;
            if (distance < farthest || (distance == farthest && !idler)) continue;
            best = node;
            farthest = distance;
        }
        if (best == nodes->end()) continue;
        // It does all that the owner does.
        best->second.load +=
            loads_.planned(id).p50 * loads_.speeds().costRatio(owner.node, best->first);
        ++best->second.standbys;
        standbys_[id] = Standby{best->first, {}, 0, 0, {}};
    }
}

std::optional<NodeId> StandbyCore::of(ShardId shard) const
{
    const auto found = standbys_.find(shard);
    if (found == standbys_.end()) return std::nullopt;
    const NodeId node = found->second.node;
    // The shard may have come to its host since the last choice.
    const ShardAssignment* owner = placement_.hasPlaces() ? view_.owner(shard) : nullptr;
    if (owner != nullptr && placement_.between(owner->node, node) == Distance::kSameHost)
        return std::nullopt;
    return node;
}

const NodeShardReport* StandbyCore::entryOf(ShardId shard, NodeId node) const
{
    const ShardAssignment* owner = view_.owner(shard);
    if (owner == nullptr || !view_.nodes.has(node)) return nullptr;
    const std::vector<NodeShardReport>& entries = view_.nodes.of(node).report.followers;
    const auto entry =
        std::find_if(entries.begin(), entries.end(), [owner](const NodeShardReport& one) {
            return one.shard == owner->shard && one.epoch == owner->epoch;
        });
    return entry == entries.end() ? nullptr : &*entry;
}

bool StandbyCore::isReady(ShardId shard) const
{
    const std::optional<NodeId> node = of(shard);
    if (!node || view_.nodes.of(*node).state != NodeState::kUp) return false;
    if (!view_.nodes.isHeard(*node, kStandsStill)) return false;
    const NodeShardReport* entry = entryOf(shard, *node);
    return entry != nullptr && entry->state == ShardState::kLive;
}

void StandbyCore::reconcile(Instant now, const NodeReport& report,
                            const std::function<bool(ShardId)>& moving, Effects& effects)
{
    if (standbys_.empty()) return;
    const std::set<ShardId> unsettled = unsettledShards(view_.state);
    for (auto& [id, standby] : standbys_) {
        if (standby.node != report.node || moving(id) || !of(id)) continue;
        const ShardAssignment* owner = view_.owner(id);
        if (owner == nullptr || unsettled.contains(id) || view_.pending.any(id)) continue;
        const NodeShardReport* entry = entryOf(id, standby.node);
        const bool moves =
            entry != nullptr
            && (entry->state == ShardState::kRestoring || entry->applied != standby.applied);
        if (moves) standby.moved = now;
        if (entry != nullptr) standby.applied = entry->applied;
        // The box does not wait for it once it has come up with its owner, nor before it was heard:
        // what it needs next may be gone. While it goes on it has what it needs: its word is older
        // than the list.
        const bool waitedFor = entry != nullptr && now - standby.moved < kStuck;
        const std::vector<CheckpointInfo>& listed = view_.checkpoints.of(id);
        if (entry != nullptr && !waitedFor && listed.size() >= 2
            && entry->applied < listed[listed.size() - 2].n) {
            effects.send(nodeAddress(standby.node), Revoke{id, entry->epoch});
            continue;
        }
        if (entry == nullptr) {
            if (now - standby.lastTold < kTellAgain) continue;
            standby.lastTold = now;
            effects.send(nodeAddress(standby.node),
                         followFor(view_, *owner, loads_.of(id).interval.ms));
            continue;
        }
        // Nothing takes its outputs but the sink's word to the owner.
        const NodeShardReport* told = view_.reported(id);
        if (told == nullptr || told->outputFloor <= standby.floor) continue;
        standby.floor = told->outputFloor;
        OutputTaken taken;
        taken.shard = id;
        taken.epoch = owner->epoch;
        taken.node = standby.node;
        taken.n = standby.floor;
        effects.send(nodeAddress(standby.node), taken);
    }
}

}  // namespace foreshard
