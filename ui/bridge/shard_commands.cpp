#include "ui/bridge/shard_commands.h"

#include "ui/theme/formatting.h"

#include <algorithm>

namespace foreshard::ui {

std::uint64_t setInterval(EngineBridge& bridge, ShardId shard, std::uint32_t intervalMs)
{
    const QString interval =
        intervalMs == 0 ? QObject::tr("automatic") : formatInterval(intervalMs);
    return bridge.send(IntervalCommand{shard, intervalMs},
                       QObject::tr("Set the interval of %1 to %2").arg(shardName(shard), interval));
}

std::uint64_t checkpointNow(EngineBridge& bridge, ShardId shard)
{
    return bridge.send(CheckpointCommand{shard},
                       QObject::tr("Checkpoint %1 now").arg(shardName(shard)));
}

std::uint64_t locateOffset(EngineBridge& bridge, Offset offset)
{
    return bridge.send(LocateCommand{false, offset, {}},
                       QObject::tr("Locate offset %1").arg(formatOffset(offset)));
}

std::uint64_t locateKey(EngineBridge& bridge, const Bytes& key)
{
    return bridge.send(LocateCommand{true, 0, key},
                       QObject::tr("Locate key %1").arg(plainText(key)));
}

std::uint64_t setPolicy(EngineBridge& bridge, const IntervalPolicySetting& policy)
{
    return bridge.send(PolicyCommand{policy},
                       QObject::tr("Set the interval policy to %1").arg(policyText(policy)));
}

std::uint64_t setStandby(EngineBridge& bridge, ShardId shard, StandbyWish standby)
{
    const QString text = standby == StandbyWish::kOn ? QObject::tr("Add a standby for %1")
                         : standby == StandbyWish::kOff
                             ? QObject::tr("Remove the standby of %1")
                             : QObject::tr("Use the default standby setting for %1");
    return bridge.send(StandbyCommand{shard, standby}, text.arg(shardName(shard)));
}

std::uint64_t restoreShard(EngineBridge& bridge, ShardId shard, CheckpointId checkpoint)
{
    return bridge.send(RestoreCommand{shard, checkpoint},
                       QObject::tr("Restore %1 to checkpoint %2")
                           .arg(shardName(shard), QString::number(checkpoint.value)),
                       {.confirmed = true});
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
    return bridge.send(CordonCommand{node, lift},
                       lift ? QObject::tr("Uncordon %1").arg(nodeName(node))
                            : QObject::tr("Cordon %1").arg(nodeName(node)));
}

void toggleCordon(EngineBridge& bridge, NodeId node)
{
    if (bridge.takesCommands()) cordonNode(bridge, node, isCordoned(bridge, node));
}

std::uint64_t cancelPlan(EngineBridge& bridge, LogIndex plan)
{
    return bridge.send(CancelCommand{plan, kNoShard}, QObject::tr("Cancel plan %1").arg(plan));
}

std::uint64_t cancelMove(EngineBridge& bridge, ShardId shard)
{
    return bridge.send(CancelCommand{0, shard},
                       QObject::tr("Cancel the move of %1").arg(shardName(shard)));
}

std::uint64_t killNode(EngineBridge& bridge, NodeId node)
{
    return bridge.send(DrillCommand{DrillKind::kKillNode, node},
                       QObject::tr("Kill %1 (drill)").arg(nodeName(node)), {.confirmed = true});
}

std::uint64_t undoPlan(EngineBridge& bridge, LogIndex plan)
{
    return bridge.send(UndoCommand{plan}, plan == 0 ? QObject::tr("Undo the latest plan")
                                                    : QObject::tr("Undo plan %1").arg(plan));
}

}  // namespace foreshard::ui
