#pragma once
// The capacity rule that uses no forecast. The rule tunes itself by replaying the load history.
// Pure.
#include "engine/forecast/capacity/rule_replay.h"

#include <optional>

namespace foreshard {

TunedRule tuneReactiveRule(const ReplayPeriod& period);

class ReactivePolicy {
public:
    // The nodes to have after the last minute of `history`, including headroom. With less than a
    // day of history, the headroom is fixed.
    double capacity(const LoadSeries& history, const CapacityTerms& terms);
    // For a load that is known, not guessed: measured within the current minute, or declared.
    double capacityFor(double load) const { return load / kUsableNodeShare; }

private:
    RuleSetting setting_;
    CapacityTerms tunedFor_;
    std::optional<Minute> tunedAt_;
    Minute tunedOnMinutes_ = 0;
};

}  // namespace foreshard
