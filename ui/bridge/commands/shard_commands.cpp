#include "ui/bridge/commands/shard_commands.h"

#include "ui/bridge/commands/command_change.h"
#include "ui/bridge/partition_texts.h"
#include "ui/theme/formatting.h"

#include <algorithm>

namespace foreshard::ui {
namespace {

// Describes the first command that warns, or else the first one.
Change describeTogether(const EngineBridge& bridge, const std::vector<CommandBody>& bodies)
{
    const SnapshotPtr now = bridge.newest() ? bridge.newest() : std::make_shared<ClusterSnapshot>();
    Change shown;
    bool disruptive = false;
    for (const CommandBody& body : bodies) {
        const Change change = describeChange(body, *now).value_or(Change{});
        disruptive = disruptive || change.disruptive;
        if (shown.title.isEmpty() || (shown.warning.isEmpty() && !change.warning.isEmpty()))
            shown = change;
    }
    shown.disruptive = disruptive;
    if (bodies.size() > 1)
        shown.title = QObject::tr("%1, and the same for %2 more")
                          .arg(shown.title, QString::number(bodies.size() - 1));
    return shown;
}

}  // namespace

void askBeforeSending(EngineBridge& bridge, const std::vector<CommandBody>& bodies,
                      const QString& text, Sending how)
{
    how.confirmed = true;
    const auto describe = [&bridge, bodies, warning = how.warning] {
        return withWarning(describeTogether(bridge, bodies), warning);
    };
    bridge.access().ask(describe, [&bridge, bodies, text, how, asked = bridge.newest()] {
        // The consent was for the cluster that was connected when the question was asked.
        if (asked && asked->dataDirectory != bridge.newest()->dataDirectory) return;
        for (const CommandBody& body : bodies)
            bridge.send(body, text, how);
    });
}

void sendTogether(EngineBridge& bridge, const std::vector<CommandBody>& bodies)
{
    if (bodies.empty()) return;
    if (judgeChange(bridge.access(), describeTogether(bridge, bodies)) == GateVerdict::kAsk)
        return askBeforeSending(bridge, bodies, {}, {});
    for (const CommandBody& body : bodies)
        bridge.send(body, {});
}

void checkpointShards(EngineBridge& bridge, const std::vector<ShardId>& shards)
{
    std::vector<CommandBody> commands;
    for (const ShardId shard : shards)
        commands.emplace_back(CheckpointCommand{shard});
    sendTogether(bridge, commands);
}

std::uint64_t moveShards(EngineBridge& bridge, std::vector<ShardId> shards, NodeId to)
{
    return bridge.send(MoveCommand{std::move(shards), to}, {});
}

std::uint64_t movePartition(EngineBridge& bridge, const PartitionStep& step)
{
    const SnapshotPtr now = bridge.newest();
    if (!now || step.partition >= now->partitions.size()) return 0;
    // A plan can be undone, but it neither redirects a move nor spans several jobs.
    const bool plans = !lacksShards(now.get()) && now->partitions[step.partition].target.empty();
    const auto to = std::ranges::find(now->machines, step.to.value, &MachineSnapshot::node);
    if (plans || to == now->machines.end())
        return bridge.send(ClusterPlanCommand{{}, {step}}, {});
    return bridge.send(MovePartitionCommand{step.partition, to->name}, {});
}

std::uint64_t killWorker(EngineBridge& bridge, std::uint32_t partition)
{
    return bridge.send(DrillCommand{.node = NodeId{partition}, .worker = true}, {});
}

std::uint64_t setPolicy(EngineBridge& bridge, const IntervalPolicySetting& policy)
{
    return bridge.send(PolicyCommand{policy}, {});
}

std::uint64_t restoreShard(EngineBridge& bridge, ShardId shard, CheckpointId checkpoint)
{
    return bridge.send(RestoreCommand{shard, checkpoint}, {});
}

bool isCordoned(const EngineBridge& bridge, NodeId node)
{
    if (!bridge.newest()) return false;
    const auto& nodes = bridge.newest()->nodes;
    return std::any_of(nodes.begin(), nodes.end(),
                       [node](const NodeSnapshot& one) { return one.id == node && one.cordoned; });
}

std::uint64_t cordonNode(EngineBridge& bridge, NodeId node, bool lift)
{
    return bridge.send(CordonCommand{node, lift}, {});
}

void toggleCordon(EngineBridge& bridge, NodeId node)
{
    if (bridge.takesCommands()) cordonNode(bridge, node, isCordoned(bridge, node));
}

std::uint64_t cancelPlan(EngineBridge& bridge, LogIndex plan)
{
    return bridge.send(CancelCommand{plan, kNoShard}, {});
}

std::uint64_t cancelMove(EngineBridge& bridge, ShardId shard)
{
    return bridge.send(CancelCommand{0, shard}, {});
}

std::uint64_t killNode(EngineBridge& bridge, NodeId node)
{
    return bridge.send(DrillCommand{DrillKind::kKillNode, node}, {});
}

std::uint64_t undoPlan(EngineBridge& bridge, LogIndex plan)
{
    return bridge.send(UndoCommand{plan}, {});
}

}  // namespace foreshard::ui
