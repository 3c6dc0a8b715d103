#pragma once
// The rules that find faults in one status. Pure.
#include "engine/server/diagnosis/flow_trend.h"

namespace foreshard {

struct Symptom {
    Finding finding;
    WallMillis lastsMs = 0;  // before it becomes a finding
    bool blocks = false;     // records cannot pass while it lasts
};
using Symptoms = std::vector<Symptom>;

// Of the engine, its machines, its source and its sink. A cause precedes its effects.
Symptoms faultsOf(const ClusterSnapshot& status);
// What makes results wait or incomplete, or a later failure worse.
Symptoms risksOf(const ClusterSnapshot& status, const FlowTrend& trend);
// A deployment restarts every shard, which is no fault unless it takes long or a worker fails.
bool isBeingChanged(const ClusterSnapshot& status);

}  // namespace foreshard
