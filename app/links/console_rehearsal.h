#pragma once
// Rehearses a command on the loads that the console saw in the last minute.
#include "ui/bridge/insight.h"

namespace foreshard {

// Implements ui::Insight::rehearse.
ui::Work<ui::Rehearsal> consoleRehearsal(const ClusterSnapshot& now,
                                         const ui::SnapshotHistory& history,
                                         const CommandBody& command, const std::stop_token& stop);

}  // namespace foreshard
