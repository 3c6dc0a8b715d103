#pragma once
// Asks an engine for its status once, or explains why it does not respond. Blocks; not for the Qt
// thread.
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/saved_clusters.h"

namespace foreshard {

// `resolved`: from resolveConnection(). kUnavailable: nothing listens. kTimeout: something does.
Result<ClusterSnapshot> testConnection(const ui::SavedCluster& resolved, Nanos patience);

}  // namespace foreshard
