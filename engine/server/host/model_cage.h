#pragma once
// Where models run that somebody else has made: in a process of `foreshard` that can do nothing but
// answer (engine/common/env/real/cage.h).
#include "engine/forecast/predict/caged_model.h"

namespace foreshard {

// Of `foreshard`; in no help, because only engines call it.
inline constexpr const char* kCagedModelCommand = "caged-model";

// For TorchForecaster::Options; each has a process of its own, which its first question starts.
AskCage modelCage();
// What that process does.
int runCagedModel();

}  // namespace foreshard
