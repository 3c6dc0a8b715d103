#pragma once
// The cluster as it was at a moment, put together from what the console remembers. Pure.
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/snapshot_history.h"

#include <memory>

namespace foreshard::ui {

// Null when nothing is remembered of that time. `newest` lends what does not change, and the slots
// of shards that the remembered log does not tell of.
std::shared_ptr<const ClusterSnapshot> pictureAt(const SnapshotHistory& history,
                                                 const ClusterSnapshot& newest, WallMillis at);

}  // namespace foreshard::ui
