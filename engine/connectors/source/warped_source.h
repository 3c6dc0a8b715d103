#pragma once
// A source that is asked on a clock of its own: so the records of a steady one come faster at times
// and slower at others.
#include "engine/connectors/source/source.h"

#include <functional>
#include <memory>

namespace foreshard {

// What the source's clock says so many seconds behind the first read, which is its zero, too.
// REQUIRES: never less than before.
using WarpedClock = std::function<double(double seconds)>;
std::unique_ptr<Source> warpedSource(std::unique_ptr<Source> source, WarpedClock clock);

}  // namespace foreshard
