#include "engine/control/plans/planner.h"

#include "engine/common/base/error_catalog.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <string>
#include <utility>

namespace foreshard {
namespace {

// A shard without any work is worth this much, so that idle ones are spread, too. In ppm.
constexpr double kIdle = 100;
// Nodes are even when the busiest has so little more than the idlest.
constexpr double kEvenShare = 0.1;
constexpr double kEvenPpm = 2 * kIdle;
constexpr std::size_t kMovesMax = 256;
constexpr double kIsolated = 1e12;  // more than any load
// A split or merge is committed at once, but is in the way of the next until two checkpoints hold
// what has changed hands: about so long.
constexpr double kReslotMs = 20;
constexpr double kReslotSettlesMs = 500;

template <class Nodes>
auto idlest(Nodes& nodes)
{
    return std::min_element(nodes.begin(), nodes.end(), [](const auto& a, const auto& b) {
        return a.second.p50 < b.second.p50;
    });
}

template <class Nodes>
auto busiest(Nodes& nodes)
{
    return std::max_element(nodes.begin(), nodes.end(), [](const auto& a, const auto& b) {
        return a.second.p50 < b.second.p50;
    });
}

// Part `number` of `parts` equal ones.
std::vector<SlotRange> partOf(const std::vector<SlotRange>& slots, std::uint32_t number,
                              std::uint32_t parts)
{
    const std::uint64_t all = countOf(slots);
    const auto first = static_cast<std::uint32_t>(all * number / parts);
    const auto last = static_cast<std::uint32_t>(all * (number + 1) / parts);
    std::vector<SlotRange> part;
    std::uint32_t before = 0;
    for (const SlotRange& range : slots) {
        const std::uint32_t length = range.last - range.first;
        const std::uint32_t from = std::clamp(first, before, before + length) - before;
        const std::uint32_t to = std::clamp(last, before, before + length) - before;
        if (from < to) part.push_back({range.first + from, range.first + to});
        before += length;
    }
    return part;
}

Ppm toPpm(double load) { return clampPpm(load); }

double roundsOf(std::size_t steps, const MoveBudget& budget)
{
    return std::ceil(static_cast<double>(steps) / static_cast<double>(budget.stepsAtOnce()));
}

// How long so many splits and merges of these shards take.
double reslotsMs(const std::map<ShardId, std::size_t>& chains, const MoveBudget& budget)
{
    std::size_t all = 0;
    std::size_t longest = 0;
    for (const auto& [id, chain] : chains) {
        all += chain;
        longest = std::max(longest, chain);
    }
    const double rounds = std::max(roundsOf(all, budget), static_cast<double>(longest));
    return all == 0 ? 0 : static_cast<double>(all) * kReslotMs + (rounds - 1) * kReslotSettlesMs;
}

// By node: the steps take a shard from it or bring it one. Only these are worth weighing.
std::vector<bool> nodesTouched(const ControlView& view, const std::vector<PlanStep>& steps)
{
    std::vector<bool> touched;
    const auto touch = [&touched](NodeId node) {
        touched.resize(std::max(touched.size(), std::size_t{node.value} + 1));
        touched[node.value] = true;
    };
    for (const PlanStep& step : steps) {
        if (step.to.value < view.assignment.nodes) touch(step.to);
        for (const ShardId id : {step.shard, step.ends})
            if (const ShardAssignment* owner = view.owner(id)) touch(owner->node);
    }
    return touched;
}

}  // namespace

Planner::Load Planner::loadOf(ShardId shard) const
{
    const LoadForecast forecast = loads_.planned(shard);
    return {forecast.p10 + kIdle, forecast.p50 + kIdle, forecast.p90 + kIdle};
}

Planner::NodeLoads Planner::nodeLoads() const
{
    NodeLoads nodes;
    for (std::uint32_t node = 0; node < view_.assignment.nodes; ++node)
        nodes[NodeId{node}];
    for (const auto& [id, shard] : view_.assignment.shards)
        nodes[shard.node].add(loadOf(id), 1);
    // They do all that the owner does.
    for (const auto& [id, shard] : view_.followed())
        if (const auto node = nodes.find(id); node != nodes.end())
            node->second.add(loadOf(shard), costOn(shard, id));
    return nodes;
}

double Planner::costOn(ShardId shard, NodeId node) const
{
    return loads_.speeds().costRatio(view_.owner(shard)->node, node);
}

Planner::NodeLoads::iterator Planner::bestFor(NodeLoads& nodes, ShardId shard, double share) const
{
    const double load = loadOf(shard).p50 * share;
    // Without what it is on any node.
    return std::ranges::min_element(nodes, {}, [&](const auto& node) {
        return node.second.p50 + load * (costOn(shard, node.first) - 1);
    });
}

Planner::NodeLoads Planner::open(NodeLoads nodes) const
{
    std::erase_if(nodes, [this](const auto& one) {
        const NodeTable::Node& node = view_.nodes.of(one.first);
        return view_.assignment.cordoned.contains(one.first) || node.draining
               || node.state == NodeState::kDead;
    });
    return nodes;
}

std::optional<NodeId> Planner::idlestNode() const
{
    const NodeLoads nodes = open(nodeLoads());
    if (nodes.empty()) return std::nullopt;
    return idlest(nodes)->first;
}

Result<std::vector<PlanStep>> Planner::drain(NodeId node) const
{
    NodeLoads others = open(nodeLoads());
    others.erase(node);
    if (others.empty()) {
        return errorOf(ErrorReason::kNoNodeForDrain, {node.value});
    }
    std::vector<std::pair<double, ShardId>> leaving;
    for (const auto& [id, shard] : view_.assignment.shards)
        if (shard.node == node) leaving.emplace_back(loadOf(id).p50, id);
    // The heaviest first, while there is a choice.
    std::sort(leaving.begin(), leaving.end(), [](const auto& a, const auto& b) {
        return a.first != b.first ? a.first > b.first : a.second < b.second;
    });
    std::vector<PlanStep> steps;
    for (const auto& [load, id] : leaving) {
        const auto to = bestFor(others, id, 1);
        to->second.add(loadOf(id), costOn(id, to->first));
        steps.push_back({PlanStepKind::kMove, id, to->first});
    }
    return steps;
}

std::vector<PlanStep> Planner::rebalance(const std::map<ShardId, Instant>& stay) const
{
    NodeLoads nodes = open(nodeLoads());
    std::map<ShardId, NodeId> places;
    for (const auto& [id, shard] : view_.assignment.shards)
        if (!shard.into.there() && !stay.contains(id)) places[id] = shard.node;
    std::map<ShardId, NodeId> moved;
    while (nodes.size() > 1 && moved.size() < kMovesMax) {
        const auto from = busiest(nodes);
        const auto to = idlest(nodes);
        const double gap = from->second.p50 - to->second.p50;
        if (gap <= kEvenPpm + kEvenShare * from->second.p50) break;
        // The one that brings the two closest: at one speed, half of what lies between them.
        const double cost = loads_.speeds().costRatio(from->first, to->first);
        const double ideal = gap / (1 + cost);
        std::optional<ShardId> best;
        double bestOff = ideal;
        for (const auto& [id, node] : places) {
            if (node != from->first || moved.contains(id)) continue;
            const double load = loadOf(id).p50;
            const double off = std::abs(load - ideal);
            if (off >= bestOff || load * cost >= gap) continue;
            best = id;
            bestOff = off;
        }
        if (!best) break;
        from->second.add(loadOf(*best), -1);
        to->second.add(loadOf(*best), cost);
        moved[*best] = places[*best] = to->first;
    }
    std::vector<PlanStep> steps;
    for (const auto& [id, node] : moved)
        steps.push_back({PlanStepKind::kMove, id, node});
    return steps;
}

Result<std::vector<PlanStep>> Planner::rescale(std::uint32_t shards) const
{
    if (shards == 0 || shards > kSlotCount) {
        return Error{Errc::kInvalid, "rescale to " + std::to_string(shards)
                                         + " shards: each shard needs at least one slot: use 1 to "
                                         + std::to_string(kSlotCount)};
    }
    std::map<std::uint32_t, std::uint32_t> counts;  // by stage
    for (const auto& [id, shard] : view_.assignment.shards)
        if (!shard.into.there() && !view_.assignment.logsSource(shard)) ++counts[shard.stage];
    NodeLoads nodes = open(nodeLoads());
    std::vector<PlanStep> steps;
    for (const auto& [stage, now] : counts) {
        const std::vector<PlanStep> more =
            now < shards ? splits(stage, shards - now, nodes) : merges(stage, now - shards);
        steps.insert(steps.end(), more.begin(), more.end());
    }
    return steps;
}

std::vector<PlanStep> Planner::splits(std::uint32_t stage, std::uint32_t more,
                                      NodeLoads& nodes) const
{
    // Into how many parts each is cut: always the one whose parts are the heaviest.
    std::map<ShardId, std::uint32_t> parts;
    std::set<std::pair<double, ShardId>> heavy;
    for (const auto& [id, shard] : view_.assignment.shards) {
        if (shard.stage != stage || shard.into.there() || countOf(shard.slots) < 2) continue;
        parts[id] = 1;
        heavy.emplace(loadOf(id).p50, id);
    }
    for (; more > 0 && !heavy.empty(); --more) {
        const ShardId id = std::prev(heavy.end())->second;
        heavy.erase(std::prev(heavy.end()));
        if (++parts[id] < countOf(view_.assignment.shards.at(id).slots))
            heavy.emplace(loadOf(id).p50 / parts[id], id);
    }
    std::vector<PlanStep> steps;
    for (const auto& [id, count] : parts) {
        const ShardAssignment& shard = view_.assignment.shards.at(id);
        for (std::uint32_t part = count - 1; part > 0; --part) {
            PlanStep step{PlanStepKind::kSplit, id, shard.node};
            // Two halves are halves of the load, which the edge knows best when it comes to that.
            if (count > 2) step.slots = partOf(shard.slots, part, count);
            if (!nodes.empty()) {
                const auto to = bestFor(nodes, id, 1.0 / count);
                step.to = to->first;
                to->second.add(loadOf(id), costOn(id, to->first) / count);
                if (const auto own = nodes.find(shard.node); own != nodes.end())
                    own->second.add(loadOf(id), -1.0 / count);
            }
            steps.push_back(std::move(step));
        }
    }
    return steps;
}

std::vector<PlanStep> Planner::merges(std::uint32_t stage, std::uint32_t fewer) const
{
    std::set<std::pair<double, ShardId>> light;
    std::map<std::uint32_t, ShardId> single;  // by their only slot
    std::vector<PlanStep> steps;
    // A key that somebody has isolated goes back among others last.
    const auto weight = [this](const ShardAssignment& shard) {
        return loadOf(shard.shard).p50 + (countOf(shard.slots) == 1 ? kIsolated : 0);
    };
    for (const auto& [id, shard] : view_.assignment.shards) {
        if (shard.stage != stage || shard.into.there()) continue;
        // Those that share a slot can be merged with each other only, until one has it alone.
        const auto known = countOf(shard.slots) == 1
                               ? single.try_emplace(shard.slots.front().first, id).first
                               : single.end();
        if (known == single.end() || known->second == id) {
            light.emplace(weight(shard), id);
            continue;
        }
        if (fewer == 0) {
            light.erase({weight(view_.assignment.shards.at(known->second)), known->second});
            continue;
        }
        --fewer;
        steps.push_back({PlanStepKind::kMerge, known->second, {}, {}, id});
    }
    for (; fewer > 0 && light.size() > 1; --fewer) {
        const auto ends = *light.begin();
        light.erase(light.begin());
        const auto stays = *light.begin();
        light.erase(light.begin());
        steps.push_back({PlanStepKind::kMerge, stays.second, {}, {}, ends.second});
        light.emplace(stays.first + ends.first, stays.second);
    }
    return steps;
}

double Planner::leavingShare(const ShardAssignment& shard, const PlanStep& step) const
{
    if (step.slots.empty() || step.slots == shard.slots) return 0.5;
    // Whoever gives a single slot a shard of its own means the hottest.
    const std::uint32_t hottest = view_.edge.of(shard.shard).hottestSlotPpm;
    if (countOf(step.slots) == 1 && hottest > 0) return hottest / 1e6;
    return countOf(step.slots) / static_cast<double>(std::max(1U, countOf(shard.slots)));
}

double Planner::waitingMs(NodeId node) const
{
    double backlog = 0;
    for (const auto& [id, shard] : view_.assignment.shards)
        if (shard.node == node) backlog += loads_.of(id).tick.backlog;
    return backlog / 1000;
}

PlanForecast Planner::forecast(const std::vector<PlanStep>& steps, const StepFigures& usual) const
{
    NodeLoads before;
    const std::vector<bool> touched = nodesTouched(view_, steps);
    for (NodeId node{0}; node.value < touched.size(); ++node.value)
        if (touched[node.value]) before[node];
    for (const auto& [id, shard] : view_.assignment.shards)
        if (shard.node.value < touched.size() && touched[shard.node.value])
            before[shard.node].add(loadOf(id), 1);
    for (const auto& [id, shard] : view_.followed())
        if (before.contains(id)) before[id].add(loadOf(shard), costOn(shard, id));
    NodeLoads after = before;
    std::map<ShardId, double> left;         // share of its load that a shard still has
    std::map<ShardId, std::size_t> chains;  // splits and merges that wait for each other
    std::size_t moves = 0;
    std::uint64_t lastBytes = 0;  // nothing waits for what the last move costs
    double waitsMs = 0;           // where a shard goes to, it comes behind what waits there
    PlanForecast forecast;
    forecast.steps = static_cast<std::uint32_t>(steps.size());
    for (const PlanStep& step : steps) {
        const ShardAssignment* shard = view_.owner(step.shard);
        if (shard == nullptr) continue;
        const double has = left.try_emplace(step.shard, 1.0).first->second;
        double leaves = has;
        ShardId state = step.shard;
        NodeId from = shard->node;
        NodeId to = step.to;
        if (step.kind == PlanStepKind::kSplit) {
            leaves = has * leavingShare(*shard, step);
            left[step.shard] = has - leaves;
        }
        if (step.kind == PlanStepKind::kMerge) {
            state = step.ends;
            to = shard->node;
            const ShardAssignment* ends = view_.owner(state);
            if (ends == nullptr) continue;
            from = ends->node;
            leaves = 1;
            chains[step.shard] = std::max(chains[step.shard], chains[state]);
        }
        if (step.kind != PlanStepKind::kMove) ++chains[step.shard];
        moves += from == to ? 0U : 1U;
        after[from].add(loadOf(state), -leaves);
        after[to].add(loadOf(state), leaves * costOn(state, to));
        if (from != to) {
            waitsMs = std::max(waitsMs, waitingMs(to));
            lastBytes =
                static_cast<std::uint64_t>(static_cast<double>(view_.stateBytes(state)) * leaves);
            forecast.bytes += lastBytes;
        }
        if (step.kind == PlanStepKind::kMove)
            forecast.records += view_.edge.of(state).bufferedRecords;
    }
    for (const auto& [node, load] : after) {
        const Load& was = before.at(node);
        if (std::abs(load.p50 - was.p50) < 1) continue;
        forecast.nodes.push_back(
            {node, toPpm(was.p50), toPpm(load.p50), toPpm(load.p10), toPpm(load.p90)});
    }
    forecast.pauseMs = static_cast<std::uint32_t>(std::lround(usual.pauseMs + waitsMs));
    const Nanos waits =
        moves == 0 ? Nanos{0} : budget_.owed() + budget_.timeFor(forecast.bytes - lastBytes);
    const double loadsMs =
        std::max(static_cast<double>(forecast.bytes) / kLoadBytesPerMs, toMillis(waits));
    forecast.durationMs = static_cast<std::uint32_t>(std::lround(
        roundsOf(moves, budget_) * usual.tookMs + reslotsMs(chains, budget_) + loadsMs + waitsMs));
    return forecast;
}

}  // namespace foreshard
