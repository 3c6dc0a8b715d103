#include "ui/models/checkpoint_status.h"

#include <QObject>

#include <algorithm>

namespace foreshard::ui {

const std::vector<CheckpointId>& restorableOf(ShardId shard, const ClusterSnapshot& newest)
{
    static const std::vector<CheckpointId> none;
    const auto found = std::ranges::lower_bound(newest.shards, shard, {}, &ShardSnapshot::id);
    return found != newest.shards.end() && found->id == shard ? found->restorable : none;
}

const SavepointSnapshot* savepointOf(CheckpointId checkpoint, const ClusterSnapshot& newest)
{
    for (const SavepointSnapshot& one : newest.savepoints)
        if (one.checkpoint.id == checkpoint && one.state == SavepointState::kRestorable)
            return &one;
    return nullptr;
}

CheckpointStatus checkpointStatus(const CheckpointInfo& info, const ClusterSnapshot& newest)
{
    if (!newest.listsRestorable) return CheckpointStatus::kUnknown;
    if (savepointOf(info.id, newest) != nullptr) return CheckpointStatus::kSavepoint;
    return std::ranges::binary_search(restorableOf(info.shard, newest), info.id)
               ? CheckpointStatus::kRestorable
               : CheckpointStatus::kDeleted;
}

QString checkpointStatusText(CheckpointStatus status)
{
    switch (status) {
        case CheckpointStatus::kUnknown:
            return QObject::tr("status unknown");
        case CheckpointStatus::kDeleted:
            return QObject::tr("deleted");
        case CheckpointStatus::kRestorable:
            return QObject::tr("restorable");
        case CheckpointStatus::kSavepoint:
            return QObject::tr("savepoint");
    }
    return {};
}

}  // namespace foreshard::ui
