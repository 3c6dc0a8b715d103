#pragma once
// CapacityTrail remembers a day of node counts and forecasts, for display beside the load history.
// The trail is not stored. Pure.
#include "engine/control/scaling/capacity_inputs.h"

#include <map>
#include <vector>

namespace foreshard {

class CapacityTrail {
public:
    void noteNodes(Minute minute, std::uint32_t live);
    void noteReactiveNodes(Minute minute, std::uint32_t live)
    {
        minutes_[minute].reactiveNodes = live;
    }
    void noteForecast(const CapacityAdvice& advice, std::int64_t leadMs);
    // The two sides of the comparison with the reactive rule.
    void noteMeasured(const CapacityInputs& inputs);
    void noteSimulated(Minute minute, const IncidentOutcome& reactive);

    // `actions` supply the node counts from before this control started.
    std::vector<CapacitySample> lastDay(const LoadSeries& series,
                                        const std::vector<CapacityAction>& actions) const;

private:
    std::map<Minute, CapacitySample> minutes_;
};

}  // namespace foreshard
