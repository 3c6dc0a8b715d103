#pragma once
// Connects a tab to the demo, an engine, a data directory or a recording.
#include "app/console/backend.h"
#include "ui/bridge/saved_clusters.h"

namespace foreshard {

// REQUIRES: the kind is kDemo, kConnect or kOpen.
Result<std::unique_ptr<Backend>> openBackend(const ui::SavedCluster& cluster, const QString& keys,
                                             const QString& job = {});
// False: its model still runs, and the program can only end with _exit. All else is closed.
bool closeBackend(Backend& backend);

}  // namespace foreshard
