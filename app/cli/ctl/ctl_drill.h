#pragma once
// `foreshard ctl drill`: injects a fault, and waits for the measured recovery.
#include "app/cli/ctl/ctl_flags.h"

#include <memory>

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace foreshard {

void addDrill(CLI::App& ctl, const std::shared_ptr<CtlFlags>& flags, int& exitCode);

}  // namespace foreshard
