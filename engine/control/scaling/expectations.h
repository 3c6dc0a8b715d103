#pragma once
// The periods of higher load that an operator has declared with `ctl expect`.
#include "engine/common/base/result.h"
#include "engine/control/scaling/capacity_inputs.h"

#include <string>
#include <vector>

namespace foreshard {

// Returns the reply's text. An error leaves `state` unchanged.
Result<std::string> applyExpect(const ExpectCommand& command, std::int64_t nowMs,
                                CapacityState& state);

// Removes the expectations that are over, and fixes the base load of those whose nodes are due.
void advanceExpectations(std::vector<LoadExpectation>& expectations, std::int64_t nowMs,
                         std::int64_t leadMs, double usualLoad);

// Of the expectations whose nodes are due, the one with the highest load; null if there is none.
const LoadExpectation* dueExpectation(const std::vector<LoadExpectation>& expectations);

inline std::int64_t orderTimeOf(const LoadExpectation& expectation, std::int64_t leadMs)
{
    // The lead is a median, and a new node needs time to receive all its shards.
    return expectation.fromMs - leadMs - std::max<std::int64_t>(leadMs / 4, 5000);
}

inline double declaredLoad(const LoadExpectation& expectation)
{
    return expectation.factor * nodesOfLoad(expectation.baseLoad);
}

}  // namespace foreshard
