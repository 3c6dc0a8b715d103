#pragma once
// The commands of `ctl` for whoever is on call: the diagnosis, incidents, logs, notifications and
// the maintenance of a machine.
#include "app/cli/ctl/ctl_job_command.h"

namespace foreshard {

// These two also apply to the job of --job.
void addCtlDiagnosisCommands(CLI::App& ctl, const CtlConnection& connection, int& exitCode);
void addCtlOnCallCommands(CLI::App& ctl, const CtlConnection& connection, int& exitCode);

}  // namespace foreshard
