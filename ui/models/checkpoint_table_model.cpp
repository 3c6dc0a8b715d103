#include "ui/models/checkpoint_table_model.h"

#include "ui/bridge/shard_names.h"
#include "ui/bridge/stage_names.h"
#include "ui/models/checkpoint_status.h"
#include "ui/theme/formatting.h"

namespace foreshard::ui {

QString checkpointKindText(CheckpointKind kind)
{
    switch (kind) {
        case CheckpointKind::kFull:
            return QObject::tr("\u2588 full");
        case CheckpointKind::kDelta:
            return QObject::tr("\u2584 delta");
    }
    return {};
}

QVector<std::pair<QString, QString>> checkpointFacts(const CheckpointInfo& info,
                                                     const ClusterSnapshot& newest)
{
    const auto number = [](std::uint64_t value) { return QString::number(value); };
    const auto millis = [](std::int64_t micros) {
        return formatMillis(static_cast<double>(micros) / 1000.0);
    };
    const bool full = info.kind == CheckpointKind::kFull;
    const bool inCluster = !newest.machines.empty();
    QVector<std::pair<QString, QString>> facts = {
        {QObject::tr("Time (UTC)"), utcCell(info.wallMs)},
        {QObject::tr("Shard"), shardNumber(newest, info.shard)},
        {inCluster ? QObject::tr("Machine") : QObject::tr("Node"),
         inCluster ? nodeName(newest, info.node) : number(info.node.value)},
        {QObject::tr("Epoch"), number(info.epoch.value)},
        {QObject::tr("Last frame"), formatCount(info.n)},
        {QObject::tr("Stream offset"), formatCount(info.offset)},
        {QObject::tr("Kind"), checkpointKindText(info.kind)},
        {QObject::tr("Base"),
         full ? QObject::tr("none (full checkpoint)") : number(info.base.value)},
        {QObject::tr("Keys"), formatCount(info.keys)},
        {QObject::tr("Size"), formatBytes(info.bytes)},
        {QObject::tr("Snapshot"), millis(info.snapshotMicros)},
        {QObject::tr("Store"), millis(info.storeMicros)},
        {QObject::tr("Interval at the time"), formatInterval(info.intervalMs)},
        {QObject::tr("Reason"), engineText(nameOf(info.reason))},
        {QObject::tr("File"), QStringLiteral("%1:%2").arg(plainText(info.file)).arg(info.position)},
    };
    const auto shard = std::ranges::find(newest.shards, info.shard, &ShardSnapshot::id);
    if (shard != newest.shards.end() && !newest.stages.empty())
        facts.insert(2,
                     {QObject::tr("Stage"), stageNamesAt(newest, info.wallMs).value(shard->stage)});
    return facts;
}

CheckpointTableModel::CheckpointTableModel(QObject* parent)
    : EventFeedModel({{tr("Time (UTC)"), false, true},
                      {tr("Id"), true, true},
                      {tr("Shard"), true, true},
                      {tr("Kind")},
                      {tr("Status")},
                      {tr("Frame"), true, true},
                      {tr("Offset"), true, true},
                      {tr("Keys"), true},
                      {tr("Size"), true},
                      {tr("Snapshot"), true},
                      {tr("Store"), true},
                      {tr("Interval"), true},
                      {tr("Reason")}},
                     kRowsMax, parent)
{
}

void CheckpointTableModel::observe(const SnapshotHistory& history, std::uint32_t partition)
{
    if (std::exchange(partition_, partition) != partition) ++filters_;
    takeNewerIf(
        history.checkpoints(), history.checkpointsDropped(), history.generation() + filters_,
        [partition](const CheckpointInfo& info) {
            return partition == kNoPartition || partitionOfShard(info.shard) == partition;
        },
        [](const CheckpointInfo& info) { return info; });
}

void CheckpointTableModel::setNewest(std::shared_ptr<const ClusterSnapshot> newest)
{
    newest_ = std::move(newest);
    if (rowCount() > 0) Q_EMIT dataChanged(index(0, kStatus), index(rowCount() - 1, kStatus));
}

QString CheckpointTableModel::cell(const CheckpointInfo& row, int column) const
{
    switch (column) {
        case kTime:
            return utcCell(row.wallMs);
        case kId:
            return QString::number(row.id.value);
        case kShard:
            return newest_ ? shardNumber(*newest_, row.shard) : QString::number(row.shard.value);
        case kKind:
            return checkpointKindText(row.kind);
        case kStatus:
            return newest_ ? checkpointStatusText(checkpointStatus(row, *newest_)) : unknownText();
        case kN:
            return formatCount(row.n);
        case kOffset:
            return formatCount(row.offset);
        case kKeys:
            return formatCount(row.keys);
        case kBytes:
            return formatBytes(row.bytes);
        case kSnapshotMs:
            return formatMillis(static_cast<double>(row.snapshotMicros) / 1000.0);
        case kStoreMs:
            return formatMillis(static_cast<double>(row.storeMicros) / 1000.0);
        case kInterval:
            return formatInterval(row.intervalMs);
        case kReason:
            return engineText(nameOf(row.reason));
        default:
            return {};
    }
}

}  // namespace foreshard::ui
