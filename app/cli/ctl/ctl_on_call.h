#pragma once
// The commands of `ctl` for whoever is on call: the diagnosis, incidents, logs, notifications and
// the maintenance of a machine.
#include "app/cli/ctl/ctl_job_command.h"

namespace foreshard {

void addCtlOnCallCommands(CLI::App& ctl, const CtlConnection& connection, int& exitCode);

}  // namespace foreshard
