#pragma once
// The demo: an engine in this process or a cluster of child processes, with temporary data.
#include "app/console/backend.h"

namespace foreshard {

// Fills all of `backend` but its bridge. An empty `scenario` selects the first one.
Status startDemo(const QString& scenario, Backend& backend);

}  // namespace foreshard
