#pragma once
// The words of SimulationOptions::faultSet.
#include "engine/common/env/sim/faults.h"
#include "engine/simulation/simulation.h"

#include <set>

namespace foreshard::sim {

std::set<std::string> faultWords(const std::string& text);
void keepOnly(FaultPlan& plan, const std::set<std::string>& wanted);
// Every seed with the word `pipelines`, and otherwise a share of them.
bool drawsPipeline(const SimulationOptions& options);

}  // namespace foreshard::sim
