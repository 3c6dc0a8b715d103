#pragma once
// What the planner gains by moving shards, and what it gains more by forecasts: the same loads on
// virtual clusters (engine/simulation/rehearsal.h) whose shards stay, are moved by the loads of the
// last second, and by those that are forecast, with the model and without. The figures do not
// depend on the machine's speed.
#include "app/bench/bench_context.h"

namespace foreshard {

Status runReshard(Bench& bench);

}  // namespace foreshard
