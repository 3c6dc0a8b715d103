#include "engine/control/plans/peak_planner.h"

#include "engine/control/memory/capacity_clock.h"
#include "engine/control/plans/balancer.h"
#include "engine/control/plans/shard_pins.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace foreshard {
namespace {

constexpr double kRiseMin = 1.2;
constexpr double kLargerHalfMax = 0.8;  // of a shard's load; above, one key dominates the shard
constexpr double kStandbyLoadMin = 250'000;

std::pair<NodeId, double> busiestAtPeak(const std::map<NodeId, double>& nodes)
{
    return *std::ranges::max_element(nodes, {}, [](const auto& node) { return node.second; });
}

}  // namespace

Nanos PeakPlanner::Parts::timeToMove(ShardId shard) const
{
    const std::uint64_t bytes = view.stateBytes(shard);
    const double loadMs = static_cast<double>(bytes) / Planner::kLoadBytesPerMs;
    return std::max<Nanos>(budget.timeFor(bytes), std::llround(loadMs) * 1ms);
}

PeakPlanner::PeakPlanner(Parts parts, const ShardPeak& peak) : parts_(parts), peak_(peak)
{
    for (const auto& [id, node] : parts.view.nodes.all())
        if (parts.ownership.placement().isOpen(id)) atPeak_[id] = current_[id] = 0;
    auto places = parts.view.followed();
    for (const auto& [id, shard] : parts.view.assignment.shards)
        places.emplace_back(shard.node, id);
    for (const auto& [node, shard] : places) {
        atPeak_[node] += peak.shards.at(shard);
        current_[node] += currentLoad(shard);
    }
}

bool PeakPlanner::rises(ShardId shard) const
{
    return peak_.shards.at(shard) >= kRiseMin * currentLoad(shard);
}

std::optional<NodeId> PeakPlanner::idlestExcept(const NodeLoads& nodes, NodeId except) const
{
    std::optional<NodeId> best;
    for (const auto& [id, load] : nodes) {
        if (id == except || !parts_.ownership.placement().isOpen(id)) continue;
        if (!best || load < nodes.at(*best)) best = id;
    }
    return best;
}

std::string PeakPlanner::needOf(const std::string& subject, double load) const
{
    const std::string time = isoMoment(startOfMinute(peak_.minute));
    return subject + " is expected to reach " + std::to_string(std::llround(load / 1e4))
           + " % of a node at " + time.substr(time.find('T') + 1, 5) + " UTC";
}

std::optional<Preparation> PeakPlanner::split(std::uint32_t wantedNodes) const
{
    // Shards below a node's fair part of the total gain nothing from a split.
    const auto nodes = static_cast<double>(std::max<std::size_t>(atPeak_.size(), wantedNodes));
    const double limit = std::max<double>(Balancer::kFull, peak_.total / nodes + Balancer::kWorth);
    std::optional<Preparation> best;
    for (const auto& [id, load] : peak_.shards) {
        const ShardAssignment& shard = *parts_.view.owner(id);
        if (load < limit || !rises(id) || countOf(shard.slots) < 2) continue;
        if (parts_.view.assignment.logsSource(shard)) continue;
        PlanStep step{PlanStepKind::kSplit, id, shard.node};
        double leaving = std::max(0.5, parts_.view.edge.of(id).hottestSlotPpm / 1e6);
        if (!peak_.profile.empty()) {
            step.slots = peak_.profile.upperHalf(shard.slots);
            leaving = peak_.profile.shareOf(step.slots) / peak_.profile.shareOf(shard.slots);
        }
        const double larger = std::max(leaving, 1 - leaving);
        if (larger > kLargerHalfMax || (best && best->without >= load)) continue;
        const std::optional<NodeId> other = idlestExcept(atPeak_, shard.node);
        if (other && atPeak_.at(*other) + leaving * load < atPeak_.at(shard.node)) step.to = *other;
        best = Preparation{PlanCommand{{step}},
                           id,
                           "split " + std::to_string(id.value),
                           needOf(nameOf(id), load),
                           clampPpm(load),
                           clampPpm(load * larger),
                           parts_.timeToMove(id)};
    }
    return best;
}

std::optional<Preparation> PeakPlanner::moves(std::set<ShardId> pinned) const
{
    pinned.merge(pinnedShards(parts_.view.state));
    const auto [hotNode, without] = busiestAtPeak(atPeak_);
    NodeLoads nodes = atPeak_;
    NodeLoads current = current_;
    std::vector<PlanStep> steps;
    Nanos duration{0};
    std::string command;
    while (steps.size() < Balancer::kStepsMax) {
        const auto [from, highest] = busiestAtPeak(nodes);
        const std::optional<NodeId> to = idlestExcept(nodes, from);
        if (highest < Balancer::kFull || !to) break;
        const double cost = parts_.loads.speeds().costRatio(from, *to);
        std::optional<ShardId> best;
        double bestResult = highest - Balancer::kWorth / 10.0;
        for (const auto& [id, load] : peak_.shards) {
            if (parts_.view.owner(id)->node != from || pinned.contains(id)) continue;
            const double result = std::max(highest - load, nodes[*to] + load * cost);
            const bool fitsNow = current[*to] + currentLoad(id) * cost < Balancer::kFull;
            if (result >= bestResult || !fitsNow) continue;
            best = id;
            bestResult = result;
        }
        if (!best) break;
        nodes[from] -= peak_.shards.at(*best);
        nodes[*to] += peak_.shards.at(*best) * cost;
        current[from] -= currentLoad(*best);
        current[*to] += currentLoad(*best) * cost;
        pinned.insert(*best);
        duration += parts_.timeToMove(*best);
        command += steps.empty() ? "move " : "; move ";
        command += std::to_string(best->value) + " " + std::to_string(to->value);
        steps.push_back({PlanStepKind::kMove, *best, *to});
    }
    const double with = nodes[hotNode];
    if (duration < kSlow || with + Balancer::kWorth > without) return std::nullopt;
    FS_CHECK(!steps.empty());
    return Preparation{
        PlanCommand{steps}, steps.front().shard, command, needOf(nameOf(hotNode), without),
        clampPpm(without),  clampPpm(with),      duration};
}

std::optional<Preparation> PeakPlanner::standby(Instant now) const
{
    const IntervalPolicySetting& policy = parts_.view.assignment.policy;
    if (policy.kind != PolicyKind::kPromise) return std::nullopt;
    const RecoveryForecast recovery(parts_.view, parts_.loads, parts_.ownership);
    for (const auto& [id, load] : peak_.shards) {
        const ShardAssignment& shard = *parts_.view.owner(id);
        if (load < kStandbyLoadMin || !rises(id) || shard.standby != StandbyWish::kAuto) continue;
        const std::optional<NodeId> other = idlestExcept(atPeak_, shard.node);
        const bool hasRoom = other && atPeak_.at(*other) + load < Balancer::kFull;
        if (!hasRoom || parts_.ownership.standbys().of(id)) continue;
        // Shorter intervals reduce the replay, but not the restore or what arrives during it.
        const RecoveryForecast::Away first = recovery.of(shard.node, now).begin()->second;
        const Nanos restore = first.restored - first.replay;
        const double growth =
            (kOneNode + atPeak_.at(shard.node)) / (kOneNode + current_.at(shard.node));
        const std::int64_t awayMs = std::llround(toMillis(restore) * growth);
        if (awayMs <= policy.backWithinMs) continue;
        return Preparation{StandbyCommand{id, StandbyWish::kOn},
                           id,
                           "standby " + std::to_string(id.value) + " on",
                           needOf(nameOf(id), load) + ", and would then take "
                               + std::to_string(awayMs) + " ms to recover",
                           clampPpm(load),
                           clampPpm(load),
                           restore,
                           awayMs * 1ms,
                           parts_.ownership.usualPause()};
    }
    return std::nullopt;
}

}  // namespace foreshard
