#include "ui/models/checkpoint_status.h"

#include <QObject>

#include <algorithm>

namespace foreshard::ui {
namespace {

// The current generation uses the same ids again, and begins with checkpoints that are older.
bool isOfEarlierGeneration(const CheckpointInfo& info, const ClusterSnapshot& newest)
{
    const auto shard = std::ranges::lower_bound(newest.shards, info.shard, {}, &ShardSnapshot::id);
    if (shard != newest.shards.end() && shard->lastCheckpoint.wallMs == info.wallMs) return false;
    return std::ranges::any_of(newest.milestones, [&info](const Milestone& one) {
        return one.kind == MilestoneKind::kDeployment && !one.detail.empty()
               && one.wallMs > info.wallMs;
    });
}

}  // namespace

const std::vector<CheckpointId>& restorableOf(ShardId shard, const ClusterSnapshot& newest)
{
    static const std::vector<CheckpointId> none;
    const auto found = std::ranges::lower_bound(newest.shards, shard, {}, &ShardSnapshot::id);
    return found != newest.shards.end() && found->id == shard ? found->restorable : none;
}

const SavepointSnapshot* savepointOf(const CheckpointInfo& info, const ClusterSnapshot& newest)
{
    for (const SavepointSnapshot& one : newest.savepoints)
        if (one.checkpoint.id == info.id && one.checkpoint.shard == info.shard
            && one.checkpoint.wallMs == info.wallMs && one.state == SavepointState::kRestorable)
            return &one;
    return nullptr;
}

CheckpointStatus checkpointStatus(const CheckpointInfo& info, const ClusterSnapshot& newest)
{
    if (!newest.listsRestorable) return CheckpointStatus::kUnknown;
    if (savepointOf(info, newest) != nullptr) return CheckpointStatus::kSavepoint;
    return std::ranges::binary_search(restorableOf(info.shard, newest), info.id)
                   && !isOfEarlierGeneration(info, newest)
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
