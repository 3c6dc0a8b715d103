#include "ui/bridge/commands/plan_effect.h"

#include "engine/common/model/planned_load.h"
#include "ui/bridge/partition_texts.h"
#include "ui/bridge/shard_names.h"
#include "ui/theme/formatting.h"

#include <QObject>

#include <map>

namespace foreshard::ui {
namespace {

Ppm loadAhead(const ShardSnapshot& shard)
{
    return shard.ahead.size() > kThreeSeconds ? shard.ahead[kThreeSeconds].p50 : shard.predicted;
}

Ppm loadToPlanWith(const ShardSnapshot& shard)
{
    return plannedLoad(loadAhead(shard), shard.waiting);
}

// The share of the shard's load that a split takes away.
double splitShare(const ShardSnapshot& shard, const PlanStep& step,
                  const std::vector<PlanStep>& steps)
{
    const auto parts =
        static_cast<double>(std::count_if(steps.begin(), steps.end(), [&](const PlanStep& one) {
            return one.kind == step.kind && one.shard == step.shard && one.slots == step.slots;
        }));
    if (step.slots.empty() || step.slots == shard.slots) return 1 / (parts + 1);
    if (countOf(step.slots) == 1 && shard.hottestShare > 0)
        return static_cast<double>(shard.hottestShare) / kOneNode / parts;
    return countOf(step.slots) / static_cast<double>(std::max(1U, countOf(shard.slots)));
}

struct PlacedShard {
    const ShardSnapshot* shard = nullptr;
    NodeId node;
    Ppm load = 0;
};

// A partition takes along all its load but that of its guest shards.
Ppm ownersLoad(const ClusterSnapshot& snapshot, const PartitionSnapshot& partition, NodeId owner,
               const std::vector<LoadTransfer>& earlier)
{
    double load = partition.forecast;
    for (const ShardSnapshot& shard : snapshot.shards)
        if (partitionOfShard(shard.id) == partition.id && shard.node != owner)
            load -= shard.predicted;
    for (const LoadTransfer& one : earlier) {
        if (partitionOfShard(one.shard) != partition.id) continue;
        if (one.from == owner) load -= one.load;
        if (one.to == owner) load += one.load;
    }
    return clampPpm(load);
}

void addPartitionMoves(PlanEffect& effect, const ClusterSnapshot& snapshot,
                       const std::vector<PartitionStep>& steps)
{
    for (const PartitionStep& step : steps) {
        const PartitionSnapshot* row = itemWithId(snapshot.partitions, step.partition);
        const std::optional<NodeId> from = ownerNode(snapshot, step.partition);
        if (row == nullptr || !from || *from == step.to) continue;
        const Ppm load = ownersLoad(snapshot, *row, *from, effect.transfers);
        effect.transfers.push_back({PlanStepKind::kMove, kNoShard, *from, step.to, load, row->id});
        effect.pauseMs = std::max(effect.pauseMs, row->movePauseMs);
    }
}

QString nameOfNode(const NodeChange& change)
{
    return change.name.isEmpty() ? nodeName(change.node) : change.name;
}

}  // namespace

std::optional<ClusterPlanCommand> planIn(const CommandBody& body)
{
    if (const auto* plan = std::get_if<PlanCommand>(&body)) return ClusterPlanCommand{plan->steps};
    if (const auto* plan = std::get_if<ClusterPlanCommand>(&body)) return *plan;
    return std::nullopt;
}

CommandBody planBody(const ClusterPlanCommand& plan)
{
    if (plan.partitions.empty()) return PlanCommand{plan.steps};
    return plan;
}

std::vector<PlanStep> moveSteps(const std::vector<ShardId>& shards, NodeId to)
{
    std::vector<PlanStep> steps;
    steps.reserve(shards.size());
    for (const ShardId shard : shards)
        steps.push_back({PlanStepKind::kMove, shard, to});
    return steps;
}

Ppm capacityOf(const ClusterSnapshot& snapshot, NodeId node)
{
    if (snapshot.partitions.empty()) return kOneNode;
    const auto found = std::ranges::find(snapshot.machines, node.value, &MachineSnapshot::node);
    if (found != snapshot.machines.end() && found->usage.cores > 0)
        return clampPpm(static_cast<double>(kOneNode) * found->usage.cores);
    // A cluster is planned with about one processor for each partition.
    const std::size_t nodes = std::max<std::size_t>(1, snapshot.nodes.size());
    return kOneNode * static_cast<Ppm>((snapshot.partitions.size() + nodes - 1) / nodes);
}

PlanEffect planEffect(const ClusterSnapshot& snapshot, const std::vector<PlanStep>& steps,
                      const std::vector<PartitionStep>& partitions)
{
    std::map<ShardId, PlacedShard> placed;
    std::map<NodeId, double> before;
    std::map<NodeId, double> backlogs;
    for (const ShardSnapshot& shard : snapshot.shards) {
        placed[shard.id] = {&shard, shard.node, loadToPlanWith(shard)};
        before[shard.node] += loadToPlanWith(shard);
        backlogs[shard.node] += static_cast<double>(loadToPlanWith(shard)) - loadAhead(shard);
    }
    // A machine also reads, parses and writes for its partitions. A new worker has no forecast yet.
    for (const NodeSnapshot& node : snapshot.nodes)
        if (!snapshot.partitions.empty())
            before[node.id] = std::max(node.predicted, node.load) + backlogs[node.id];
    PlanEffect effect;
    std::map<NodeId, double> gained;
    for (const PlanStep& step : steps) {
        const ShardId leaving = step.kind == PlanStepKind::kMerge ? step.ends : step.shard;
        if (!placed.contains(leaving) || !placed.contains(step.shard)) continue;
        PlacedShard& source = placed[leaving];
        LoadTransfer transfer{step.kind, leaving, source.node, step.to, source.load};
        switch (step.kind) {
            case PlanStepKind::kMove:
                if (source.node == step.to) continue;
                source.node = step.to;
                effect.replayRecords += source.shard->bufferedRecords;
                break;
            case PlanStepKind::kSplit:
                transfer.load = clampPpm(loadToPlanWith(*source.shard)
                                         * splitShare(*source.shard, step, steps));
                source.load = clampPpm(source.load - transfer.load);
                break;
            case PlanStepKind::kMerge:
                transfer.to = placed[step.shard].node;
                placed[step.shard].load = clampPpm(placed[step.shard].load + transfer.load);
                source.load = 0;
                break;
        }
        effect.transfers.push_back(transfer);
        effect.pauseMs = snapshot.movePauseMs;
    }
    addPartitionMoves(effect, snapshot, partitions);
    for (const LoadTransfer& transfer : effect.transfers) {
        if (transfer.from == transfer.to) continue;
        gained[transfer.from] -= transfer.load;
        gained[transfer.to] += transfer.load;
    }
    for (const auto& [node, load] : gained)
        effect.changes.push_back({node, clampPpm(before[node]), clampPpm(before[node] + load),
                                  nodeName(snapshot, node), capacityOf(snapshot, node)});
    return effect;
}

QString loadWarning(std::vector<NodeChange> changes)
{
    for (NodeChange& change : changes)
        for (Ppm* load : {&change.before, &change.after})
            *load = clampPpm(static_cast<double>(*load) * kOneNode / change.capacity);
    constexpr Ppm kNoise = kOneNode / 100;
    Ppm peak = 0;
    for (const NodeChange& change : changes)
        peak = std::max(peak, change.before);
    const NodeChange* worst = nullptr;
    for (const NodeChange& change : changes) {
        // A backlog counts as load, so even the move that ends an overload may exceed the capacity.
        const bool relieves = change.before <= kOneNode && change.after + kNoise <= peak;
        const bool overloads = change.after > kOneNode && change.after > change.before && !relieves;
        const bool raisesPeak = change.after >= kTightLoad && change.after > peak + kNoise;
        if ((overloads || raisesPeak) && (worst == nullptr || change.after > worst->after))
            worst = &change;
    }
    if (worst == nullptr) return {};
    return (worst->after > kOneNode
                ? QObject::tr("Overloads %1: its load rises from %2 to %3 of capacity.")
                : QObject::tr("Leaves %1 little headroom: its load rises from %2 to %3."))
        .arg(nameOfNode(*worst), formatPercent(worst->before), formatPercent(worst->after));
}

QString nameOfShards(const ClusterSnapshot& snapshot, const std::vector<ShardId>& shards)
{
    return shards.size() == 1 ? shardName(snapshot, shards.front())
                              : QObject::tr("%1 shards").arg(shards.size());
}

QString nodeChangeText(const NodeChange& change)
{
    return QStringLiteral("%1: %2 \u2192 %3")
        .arg(nameOfNode(change), formatPercent(change.before).section(u' ', 0, 0),
             formatPercent(change.after));
}

}  // namespace foreshard::ui
