#include "engine/control/pool/pool_moves.h"

#include <algorithm>
#include <map>

namespace foreshard {
namespace {

// This load for each node is divided evenly among the shards and added to their own, because small
// loads are mostly measurement noise.
constexpr double kBaseLoadPpm = 150'000;
constexpr double kRoundingPpm = 0.1;

using NodeWeights = std::map<NodeId, double>;

NodeId lightestOf(const std::set<NodeId>& nodes, const NodeWeights& weights)
{
    return std::ranges::min(nodes, {}, [&weights](NodeId node) { return weights.at(node); });
}

// The shard whose move lowers the sum of the squared node weights most. Null: none lowers it.
// Among equals, it is from the stage of which `to` has fewest, because stages differ in cost.
PlacedShard* bestDonation(std::vector<PlacedShard>& shards, const NodeWeights& weights, NodeId to,
                          const std::set<ShardId>& moved)
{
    PlacedShard* best = nullptr;
    double bestGain = 0;
    const double target = weights.at(to);
    std::map<std::uint32_t, int> owned;
    for (const PlacedShard& shard : shards)
        if (shard.node == to) ++owned[shard.stage];
    for (PlacedShard& shard : shards) {
        const auto from = weights.find(shard.node);
        if (from == weights.end() || shard.isPinned) continue;
        const double gain = shard.load * (from->second - target - shard.load - kRoundingPpm);
        const bool spreads = best != nullptr && gain == bestGain && shard.stage != best->stage
                             && owned[shard.stage] < owned[best->stage];
        if ((gain <= bestGain && !spreads) || moved.contains(shard.shard)) continue;
        best = &shard;
        bestGain = gain;
    }
    return best;
}

}  // namespace

std::vector<PlanStep> poolMoves(std::vector<PlacedShard> shards, const PoolNodes& nodes)
{
    if (nodes.open.empty()) return {};
    const double base = kBaseLoadPpm * static_cast<double>(nodes.open.size());
    NodeWeights weights;
    for (const NodeId node : nodes.open)
        weights[node] = 0;
    for (PlacedShard& shard : shards) {
        shard.load += base / static_cast<double>(shards.size());
        if (nodes.open.contains(shard.node)) weights[shard.node] += shard.load;
    }
    std::ranges::stable_sort(shards, std::greater{}, &PlacedShard::load);
    std::vector<PlanStep> steps;
    std::set<ShardId> moved;
    const auto relocate = [&](PlacedShard& shard, NodeId to) {
        if (nodes.open.contains(shard.node)) weights[shard.node] -= shard.load;
        weights[to] += shard.load;
        shard.node = to;
        moved.insert(shard.shard);
        steps.push_back({PlanStepKind::kMove, shard.shard, to});
    };
    for (PlacedShard& shard : shards) {
        if (nodes.draining.contains(shard.node) && steps.size() < kPlanStepsMax)
            relocate(shard, lightestOf(nodes.open, weights));
    }
    while (!nodes.fresh.empty() && steps.size() < kPlanStepsMax) {
        const NodeId to = lightestOf(nodes.fresh, weights);
        PlacedShard* const shard = bestDonation(shards, weights, to, moved);
        if (shard == nullptr) break;
        relocate(*shard, to);
    }
    return steps;
}

}  // namespace foreshard
