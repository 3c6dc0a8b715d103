#pragma once
// `bench growth`: time and memory of each command at a usual size and at ten times that size.
#include "app/bench/bench_context.h"

namespace foreshard {

Status runGrowth(Bench& bench);

}  // namespace foreshard
