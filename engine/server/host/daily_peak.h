#pragma once
// The settings and the load history of the daily-peak demo.
#include "engine/connectors/source/synth.h"
#include "engine/server/host/run_options.h"

namespace foreshard {

// Sets the options that still have their default values.
void useDailyPeak(const Scenario& scenario, RunWords& words);

// The shop's load in the days before `status`, at the cost per record that the engine has
// measured. `streamTime` is the stream's time at `status`. kBusy: no cost is measured yet.
Result<LoadSeries> earlierShopLoad(const SynthOptions& stream, Nanos streamTime,
                                   const ClusterSnapshot& status);

}  // namespace foreshard
