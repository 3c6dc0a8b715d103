#include "ui/models/event_recovery_model.h"

#include "engine/common/model/scaling/recovery_cause.h"
#include "ui/bridge/shard_names.h"
#include "ui/theme/formatting.h"

namespace foreshard::ui {

EventRecoveryModel::EventRecoveryModel(QObject* parent)
    : EventFeedModel({{tr("Time (UTC)"), false, true},
                      {tr("Shard"), true, true},
                      {tr("Cause")},
                      {tr("Detect"), true},
                      {tr("Load", "a phase of a recovery"), true},
                      {tr("Replay"), true},
                      {tr("Total"), true},
                      {tr("Records replayed"), true}},
                     kRowsMax, parent)
{
}

void EventRecoveryModel::observe(const SnapshotHistory& history,
                                 std::shared_ptr<const ClusterSnapshot> newest,
                                 std::uint32_t partition)
{
    if (newest) newest_ = std::move(newest);
    if (std::exchange(partition_, partition) != partition) ++filters_;
    takeNewerIf(
        history.recoveries(), history.recoveriesDropped(), history.generation() + filters_,
        [this](const RecoverySnapshot& one) {
            return one.cause != RestoreCause::kMove && attributed(one, newest_->milestones)
                   && (partition_ == kNoPartition || partitionOfShard(one.shard) == partition_);
        },
        [this](const RecoverySnapshot& one) { return *attributed(one, newest_->milestones); });
}

QString EventRecoveryModel::cell(const RecoverySnapshot& row, int column) const
{
    switch (column) {
        case kTime:
            return utcCell(row.wallMs);
        case kShard:
            return shardNumber(*newest_, row.shard);
        case kCause:
            return engineText(nameOf(row.cause));
        case kDetect:
            return formatMillis(static_cast<double>(row.detectMs));
        case kLoad:
            return formatMillis(static_cast<double>(row.loadMs));
        case kReplay:
            return formatMillis(static_cast<double>(row.replayMs));
        case kTotal:
            return formatMillis(static_cast<double>(row.totalMs));
        case kRecords:
            return formatCount(row.recordsReplayed);
        default:
            return {};
    }
}

}  // namespace foreshard::ui
