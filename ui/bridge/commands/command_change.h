#pragma once
// Describes every engine command for the gate: its target, its cost, and how its result is worse.
// A new command does not compile until it is described here. Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/commands/change_gate.h"

#include <optional>

namespace foreshard::ui {

// Nothing for a command that only reads.
std::optional<Change> describeChange(const CommandBody& body, const ClusterSnapshot& snapshot);

}  // namespace foreshard::ui
