#pragma once
// `bench drills`: kills nodes of a virtual cluster while their load rises, and counts the
// recoveries that meet the target, with the model and without it.
#include "app/bench/bench_context.h"

namespace foreshard {

Status runDrills(Bench& bench);

}  // namespace foreshard
