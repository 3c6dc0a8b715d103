#pragma once
// Kills and starts single machines of a cluster on this computer.
#include "engine/server/local_cluster/local_folder.h"
#include "ui/bridge/console_hooks.h"

namespace foreshard {

// Does not wait.
bool isServiceRunning(const LocalService& service);
// `program`: the command-line program.
void addMachineHooks(ui::ConsoleHooks& hooks, const LocalFolder& folder, const QString& program);

}  // namespace foreshard
