#include "app/links/console_rehearsal.h"

#include "engine/common/base/error_catalog.h"
#include "engine/simulation/rehearsal.h"
#include "ui/bridge/commands/plan_effect.h"
#include "ui/bridge/partition_texts.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr WallMillis kRehearsedMs = 60'000;

// Real node ids have gaps; a virtual cluster numbers its nodes from 0. An unknown node gets an id
// that the virtual cluster refuses.
NodeId virtualNode(const ClusterSnapshot& now, NodeId real)
{
    const auto found = std::find_if(now.nodes.begin(), now.nodes.end(),
                                    [real](const NodeSnapshot& node) { return node.id == real; });
    return NodeId{static_cast<std::uint32_t>(found - now.nodes.begin())};
}

// The past loads of the current shards, on their current nodes.
RecordedLoads loadsOf(const ClusterSnapshot& now, const ui::SnapshotHistory& history)
{
    RecordedLoads loads;
    loads.nodes = static_cast<std::uint32_t>(now.nodes.size());
    loads.policy = now.policy;
    if (history.cluster().empty()) return loads;
    const WallMillis newest = history.cluster().back().wallMs;
    std::map<std::int64_t, std::map<ShardId, RecordedLoad>> seconds;  // by age
    for (const ShardSnapshot& shard : now.shards) {
        const auto& samples = history.samples(shard.id);
        std::int64_t last = -1;
        for (auto one = samples.rbegin(); one != samples.rend(); ++one) {
            const WallMillis age = newest - one->wallMs;
            if (age >= kRehearsedMs) break;
            // Each sample is the mean of a second: one of them is enough.
            if (std::exchange(last, age / 1000) == age / 1000) continue;
            seconds[last][shard.id] = {
                virtualNode(now, shard.node), static_cast<double>(one->actual) / kOneNode,
                shard.hottestKey, static_cast<double>(shard.hottestShare) / 1e6, shard.stage};
        }
    }
    for (auto second = seconds.rbegin(); second != seconds.rend(); ++second)
        loads.seconds.push_back(std::move(second->second));
    return loads;
}

struct RehearsalSetup {
    RecordedLoads loads;
    std::vector<NodeId> realNodes;  // by virtual id
    std::vector<CommandBody> without;
    std::vector<CommandBody> with;
    ShardId standby = kNoShard;
    double processors = 1;  // for which each virtual node stands
};

// Stands for the work of a partition's owner outside its shards: reading, parsing and writing.
ShardId workerShard(std::uint32_t partition)
{
    return ShardId{(partition + 1) * kNumbersPerPartition - 1};
}

void addWorkerLoads(RecordedLoads& loads, const ClusterSnapshot& now)
{
    std::map<std::uint32_t, double> ofShards;
    for (const ShardSnapshot& shard : now.shards)
        ofShards[partitionOfShard(shard.id)] += shard.actual;
    for (const PartitionSnapshot& row : now.partitions) {
        const std::optional<NodeId> owner = ui::ownerNode(now, row.id);
        if (!owner) continue;
        const double rest = std::max(0.0, row.load - ofShards[row.id]) / kOneNode;
        for (auto& second : loads.seconds)
            second[workerShard(row.id)] = {virtualNode(now, *owner), rest};
    }
}

// The virtual cluster has no partitions, so a partition moves as the shards on its owner.
PlanCommand withoutPartitions(ClusterPlanCommand plan, const ClusterSnapshot& now)
{
    for (const PartitionStep& move : plan.partitions) {
        const std::optional<NodeId> owner = ui::ownerNode(now, move.partition);
        if (!owner) continue;
        std::set<ShardId> placed;
        for (PlanStep& step : plan.steps) {
            if (partitionOfShard(step.shard) != move.partition) continue;
            if (step.kind != PlanStepKind::kMerge && step.to == owner) step.to = move.to;
            placed.insert(step.kind == PlanStepKind::kMove ? step.shard : step.ends);
        }
        for (const ShardSnapshot& shard : now.shards)
            if (partitionOfShard(shard.id) == move.partition && shard.node == owner
                && !placed.contains(shard.id))
                plan.steps.push_back({PlanStepKind::kMove, shard.id, move.to});
        plan.steps.push_back({PlanStepKind::kMove, workerShard(move.partition), move.to});
    }
    return {std::move(plan.steps)};
}

// Makes one job of all partitions, with consecutive shard numbers and without stages.
void joinPartitions(RehearsalSetup& setup, const ClusterSnapshot& now)
{
    addWorkerLoads(setup.loads, now);
    Ppm capacity = kLoadMax;
    for (const NodeSnapshot& node : now.nodes)
        if (node.state == NodeState::kUp)
            capacity = std::min(capacity, ui::capacityOf(now, node.id));
    setup.processors = static_cast<double>(capacity) / kOneNode;
    std::map<ShardId, ShardId> numbers;
    const auto number = [&numbers](ShardId real) {
        const ShardId next{static_cast<std::uint32_t>(numbers.size())};
        return real == kNoShard ? real : numbers.try_emplace(real, next).first->second;
    };
    for (auto& second : setup.loads.seconds)
        for (const auto& [id, was] : std::exchange(second, {}))
            second[number(id)] = {was.node, was.load / setup.processors, was.hottestKey,
                                  was.hottestShare};
    setup.standby = number(setup.standby);
    for (std::vector<CommandBody>* commands : {&setup.with, &setup.without}) {
        for (CommandBody& body : *commands) {
            if (auto* standby = std::get_if<StandbyCommand>(&body))
                standby->shard = number(standby->shard);
            if (auto* isolate = std::get_if<IsolateCommand>(&body)) isolate->stage = 0;
            auto* plan = std::get_if<PlanCommand>(&body);
            if (plan == nullptr) continue;
            for (PlanStep& step : plan->steps) {
                step.shard = number(step.shard);
                step.ends = number(step.ends);
            }
        }
    }
}

// A standby matters only in a failure, so both runs kill the shard's node.
void addNodeFailure(RehearsalSetup& setup, const ClusterSnapshot& now,
                    const StandbyCommand& standby)
{
    for (const ShardSnapshot& shard : now.shards) {
        if (shard.id != standby.shard) continue;
        setup.standby = shard.id;
        if (shard.hasStandby)
            setup.without.emplace_back(StandbyCommand{shard.id, StandbyWish::kOn});
        // Late enough for the standby to catch up, and out of step with the checkpoints.
        const Nanos at = Nanos(std::chrono::seconds(setup.loads.seconds.size())) * 3 / 4 - 13ms;
        setup.loads.drills[at] = {DrillKind::kKillNode, virtualNode(now, shard.node)};
    }
}

RehearsalSetup setUpRehearsal(const ClusterSnapshot& now, const ui::SnapshotHistory& history,
                              CommandBody command)
{
    RehearsalSetup setup;
    setup.loads = loadsOf(now, history);
    for (const NodeSnapshot& node : now.nodes)
        setup.realNodes.push_back(node.id);
    if (const auto* plan = std::get_if<ClusterPlanCommand>(&command))
        command = withoutPartitions(*plan, now);
    if (auto* plan = std::get_if<PlanCommand>(&command)) {
        for (PlanStep& step : plan->steps)
            if (step.kind != PlanStepKind::kMerge) step.to = virtualNode(now, step.to);
    }
    auto* isolate = std::get_if<IsolateCommand>(&command);
    if (isolate != nullptr && isolate->to != kAnyNode) isolate->to = virtualNode(now, isolate->to);
    if (const auto* standby = std::get_if<StandbyCommand>(&command))
        addNodeFailure(setup, now, *standby);
    setup.with.push_back(std::move(command));
    if (!now.partitions.empty()) joinPartitions(setup, now);
    return setup;
}

ui::RehearsedLoads figuresOf(const Rehearsed& result, const RehearsalSetup& setup)
{
    ui::RehearsedLoads figures;
    for (const auto& [id, node] : result.nodes) {
        const Ppm mean = clampPpm(node.mean * setup.processors * kOneNode);
        if (mean >= figures.mean) figures.busiest = setup.realNodes[id.value];
        figures.mean = std::max(figures.mean, mean);
        figures.most = std::max(figures.most, clampPpm(node.most * setup.processors * kOneNode));
    }
    figures.waitP99Ms = result.waitP99 * 1000;
    figures.waitMostMs = result.waitMost * 1000;
    for (const RecoverySnapshot& recovery : result.recoveries)
        if (recovery.shard == setup.standby && recovery.cause == RestoreCause::kNodeKilled)
            figures.recoveryMs = recovery.totalMs;
    return figures;
}

Result<ui::Rehearsal> rehearsed(const RehearsalSetup& setup, const WorkWatch& watch,
                                const std::stop_token& stop)
{
    const RecordedLoads& loads = setup.loads;
    if (loads.seconds.empty()) return errorOf(ErrorReason::kNoLoadsYet);
    ui::Rehearsal result;
    result.seconds = static_cast<std::uint32_t>(loads.seconds.size());
    // Both take about as long.
    const auto half = [&watch](std::uint64_t before) -> WorkWatch {
        if (!watch) return {};
        return [&watch, before](std::uint64_t done, std::uint64_t total) {
            watch(before * total + done, 2 * total);
        };
    };
    // The plan runs first, so that a refusal is reported at once.
    FS_TRY(const Rehearsed plan, rehearse(loads, setup.with, half(0), stop));
    FS_TRY(const Rehearsed idle, rehearse(loads, setup.without, half(1), stop));
    result.idle = figuresOf(idle, setup);
    result.plan = figuresOf(plan, setup);
    return result;
}

}  // namespace

ui::Work<ui::Rehearsal> consoleRehearsal(const ClusterSnapshot& now,
                                         const ui::SnapshotHistory& history,
                                         const CommandBody& command, const std::stop_token& stop)
{
    return [setup = setUpRehearsal(now, history, command), stop](const WorkWatch& watch) {
        return rehearsed(setup, watch, stop);
    };
}

}  // namespace foreshard
