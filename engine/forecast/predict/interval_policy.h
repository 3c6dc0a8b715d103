#pragma once
// How often one shard should checkpoint, and why, in words an operator reads. Pure.
#include "engine/common/model/assignment.h"
#include "engine/common/model/load.h"

#include <cstdint>
#include <optional>
#include <string>

namespace foreshard {

struct IntervalDecision {
    std::uint32_t ms = 1000;
    std::string reason;  // "high: predicted 81 % of a node"
    // False when the promised recovery time would not be kept now: ask for a re-shard.
    bool reachable = true;
    IntervalCode code = IntervalCode::kUnknown;
    double quotedLoad = 0;  // of the node, in `reason`
};

struct IntervalInputs {
    std::uint32_t overrideMs = 0;  // set by an operator; 0: none
    LoadClass loadClass = LoadClass::kLow;
    // Of the bare figures, when the margin that keeps a class from flapping makes it another one.
    std::optional<LoadClass> closeTo = {};
    Ppm predicted = 0;  // p50 of the shard, of a node's capacity
    double apart = 0;   // what the shard has to do beside the mean one; 0: not known
};

// REQUIRES: the interval is overridden, or the policy has no recovery target; see replay_budget.h.
IntervalDecision decideInterval(const IntervalPolicySetting& policy, const IntervalInputs& inputs);

// A load as a share of a node: "23 %".
std::string loadShareText(double share);

}  // namespace foreshard
