#pragma once
// Turns the settings and the membership list of a cluster into the options of its engine.
#include "app/host/run_options.h"

namespace foreshard {

// A lost node is to be noticed within a second.
inline constexpr Nanos kNodeSilence = 800ms;

// What an engine is started with in this cluster. kInvalid: the settings are not for one.
Result<EngineHostOptions> clusterEngineOptions(RunWords words, const Roster& roster,
                                               const std::string& dataDirectory);

}  // namespace foreshard
