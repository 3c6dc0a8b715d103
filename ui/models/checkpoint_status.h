#pragma once
// Whether a checkpoint still exists. Always ask with the newest snapshot, even while an earlier
// moment is shown, because a restore acts on the present. Pure.
#include "engine/common/model/status/snapshot.h"

#include <QString>

namespace foreshard::ui {

enum class CheckpointStatus : std::uint8_t {
    kUnknown,  // an older engine does not report it
    kDeleted,  // or unusable: its later records are deleted, or its shard was split or merged
    kRestorable,
    kSavepoint
};

// Ascending; empty for an unknown shard.
const std::vector<CheckpointId>& restorableOf(ShardId shard, const ClusterSnapshot& newest);
// The restorable savepoint of this checkpoint; null if there is none.
const SavepointSnapshot* savepointOf(const CheckpointInfo& info, const ClusterSnapshot& newest);
CheckpointStatus checkpointStatus(const CheckpointInfo& info, const ClusterSnapshot& newest);
QString checkpointStatusText(CheckpointStatus status);

}  // namespace foreshard::ui
