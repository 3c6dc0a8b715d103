#pragma once
// In guarded mode, a dropped card becomes a draft, and every other change needs a confirmation.
#include "ui/bridge/saved_clusters.h"

namespace foreshard::ui {

class EngineBridge;
class ShardBoard;
class StatusMessageBar;

void applyGuardedMode(ClusterMode mode, EngineBridge& bridge, ShardBoard& board,
                      StatusMessageBar& messages);

}  // namespace foreshard::ui
