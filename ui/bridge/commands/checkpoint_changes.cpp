#include "ui/bridge/commands/checkpoint_changes.h"

#include "ui/bridge/shard_names.h"
#include "ui/theme/formatting.h"

#include <QObject>

#include <algorithm>
#include <cmath>

namespace foreshard::ui {
namespace {

template <class Item, class Key>
const Item* firstWith(const std::vector<Item>& items, Key Item::*member, const Key& value)
{
    const auto found = std::ranges::find(items, value, member);
    return found == items.end() ? nullptr : &*found;
}

// The replay gets the part of the node that its current load leaves free.
QString catchUpText(const ShardSnapshot& shard, std::uint64_t records,
                    const ClusterSnapshot& snapshot)
{
    if (records > 0 && shard.nanosPerRecord <= 0) return unknownText();
    const NodeSnapshot* node = firstWith(snapshot.nodes, &NodeSnapshot::id, shard.node);
    const double busy = node == nullptr ? 0 : static_cast<double>(node->load) / kOneNode;
    const double millis =
        static_cast<double>(shard.recoveryEstimateMs)
        + static_cast<double>(records) * shard.nanosPerRecord / 1e6 / std::max(0.05, 1 - busy);
    if (millis < 1000) return QObject::tr("under 1 s");
    return formatSpan(std::llround(millis / 1000) * 1000);
}

Change restoreChange(const QString& title, const CheckpointInfo* checkpoint,
                     const ClusterSnapshot& snapshot)
{
    QString cost = QObject::tr("The shard replays every record after that checkpoint.");
    const auto records =
        checkpoint == nullptr ? std::nullopt : recordsToReplay(*checkpoint, snapshot);
    const ShardSnapshot* shard =
        records ? firstWith(snapshot.shards, &ShardSnapshot::id, checkpoint->shard) : nullptr;
    if (shard != nullptr) {
        cost = QObject::tr("Records to replay: %1. Estimated pause of this shard: %2.")
                   .arg(formatCount(*records), catchUpText(*shard, *records, snapshot));
    }
    cost += u' '
            + QObject::tr(
                "Other shards keep running; those on the same node may slow down. No result is "
                "lost or repeated. Newer checkpoints are discarded, but savepoints are kept.");
    return {
        .title = title, .verb = QObject::tr("Rewind the shard"), .cost = cost, .disruptive = true};
}

Change releaseChange(const QString& name, const SavepointSnapshot* savepoint)
{
    const std::uint64_t bytes =
        savepoint == nullptr ? 0 : savepoint->stateBytes + savepoint->boxBytes;
    return {.title = QObject::tr("Release savepoint “%1”").arg(name),
            .verb = QObject::tr("Release"),
            .cost = QObject::tr("This cannot be undone. Retention can then delete up to %1.")
                        .arg(formatBytes(bytes)),
            .disruptive = true};
}

}  // namespace

std::optional<std::uint64_t> recordsToReplay(const CheckpointInfo& checkpoint,
                                             const ClusterSnapshot& snapshot)
{
    const ShardSnapshot* shard = firstWith(snapshot.shards, &ShardSnapshot::id, checkpoint.shard);
    if (shard == nullptr || shard->state != ShardState::kLive) return std::nullopt;
    return shard->recordsApplied - std::min(shard->recordsApplied, checkpoint.recordsApplied);
}

QString savepointWarning(const std::vector<ShardId>& shards, const ClusterSnapshot& snapshot)
{
    QStringList names;
    for (const SavepointSnapshot& savepoint : snapshot.savepoints) {
        if (savepoint.state == SavepointState::kRestorable
            && std::ranges::count(shards, savepoint.checkpoint.shard) > 0)
            names << plainText(savepoint.name);
    }
    if (names.isEmpty()) return {};
    return QObject::tr("These savepoints cannot be used afterwards: %1.")
        .arg(names.join(QStringLiteral(", ")));
}

Change changeFor(const RestoreCommand& restore, const ClusterSnapshot& snapshot)
{
    const ShardSnapshot* shard = firstWith(snapshot.shards, &ShardSnapshot::id, restore.shard);
    const CheckpointInfo* checkpoint = nullptr;
    for (const CheckpointInfo& one : snapshot.checkpoints)
        if (one.shard == restore.shard && one.id == restore.checkpoint) checkpoint = &one;
    if (shard != nullptr && shard->lastCheckpoint.id == restore.checkpoint)
        checkpoint = &shard->lastCheckpoint;
    Change change = restoreChange(
        QObject::tr("Rewind %1 to checkpoint %2")
            .arg(shardName(snapshot, restore.shard), QString::number(restore.checkpoint.value)),
        checkpoint, snapshot);
    if (snapshot.listsRestorable && shard != nullptr
        && std::ranges::count(shard->restorable, restore.checkpoint) == 0) {
        change.warning = QObject::tr(
            "This checkpoint has just expired, so the restore will be refused. Create a savepoint "
            "to keep a checkpoint.");
    }
    return change;
}

Change changeFor(const SavepointCommand& command, const ClusterSnapshot& snapshot)
{
    if (command.action == SavepointAction::kCreate) {
        return {.title =
                    QObject::tr("Create a savepoint of %1").arg(shardName(snapshot, command.shard)),
                .verb = QObject::tr("Create savepoint"),
                .cost = QObject::tr("The checkpoint and all later records stay on disk until the "
                                    "savepoint is released, even beyond the retention limits.")};
    }
    const QString name = plainText(command.name);
    const SavepointSnapshot* savepoint =
        firstWith(snapshot.savepoints, &SavepointSnapshot::name, command.name);
    if (command.action == SavepointAction::kRelease) return releaseChange(name, savepoint);
    const CheckpointInfo* checkpoint = savepoint == nullptr ? nullptr : &savepoint->checkpoint;
    return restoreChange(
        QObject::tr("Rewind %1 to savepoint “%2”")
            .arg(checkpoint == nullptr ? unknownText() : shardName(snapshot, checkpoint->shard),
                 name),
        checkpoint, snapshot);
}

}  // namespace foreshard::ui
