#pragma once
// Several targets as one. Each keeps its own progress and receives every row exactly once; a row is
// confirmed when all of them have it, so the slowest one sets the pace.
#include "engine/connectors/sink/sink_target.h"

#include <memory>
#include <vector>

namespace foreshard {

// REQUIRES: at least one target.
std::unique_ptr<SinkTarget> fanOut(std::vector<std::unique_ptr<SinkTarget>> targets);

// The same for each output of a pipeline, by its name. A job made of flags has the empty name.
using TargetsByOutput = std::map<std::string, std::vector<std::unique_ptr<SinkTarget>>>;
std::unique_ptr<SinkTarget> fanOutByOutput(TargetsByOutput targets);

}  // namespace foreshard
