#include "app/links/console_rehearsal.h"

#include "engine/simulation/rehearsal.h"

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
};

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
    if (auto* plan = std::get_if<PlanCommand>(&command))
        for (PlanStep& step : plan->steps)
            if (step.kind != PlanStepKind::kMerge) step.to = virtualNode(now, step.to);
    auto* isolate = std::get_if<IsolateCommand>(&command);
    if (isolate != nullptr && isolate->to != kAnyNode) isolate->to = virtualNode(now, isolate->to);
    if (const auto* standby = std::get_if<StandbyCommand>(&command))
        addNodeFailure(setup, now, *standby);
    setup.with.push_back(std::move(command));
    return setup;
}

ui::RehearsedLoads figuresOf(const Rehearsed& result, const RehearsalSetup& setup)
{
    ui::RehearsedLoads figures;
    for (const auto& [id, node] : result.nodes) {
        const Ppm mean = clampPpm(node.mean * kOneNode);
        if (mean >= figures.mean) figures.busiest = setup.realNodes[id.value];
        figures.mean = std::max(figures.mean, mean);
        figures.most = std::max(figures.most, clampPpm(node.most * kOneNode));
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
    if (loads.seconds.empty())
        return Error{Errc::kNotFound, "no loads are known yet: try again in a few seconds"};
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
    if (!now.partitions.empty())
        return [](const WorkWatch&) -> Result<ui::Rehearsal> {
            return Error{Errc::kInvalid, "a rehearsal covers one partition: open that partition"};
        };
    return [setup = setUpRehearsal(now, history, command), stop](const WorkWatch& watch) {
        return rehearsed(setup, watch, stop);
    };
}

}  // namespace foreshard
