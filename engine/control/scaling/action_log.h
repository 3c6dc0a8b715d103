#pragma once
// ActionLog records each change of the node count and follows it until its outcome is known.
#include "engine/control/scaling/capacity_inputs.h"
#include "engine/control/view/effects.h"

#include <deque>
#include <vector>

namespace foreshard {

class ActionLog {
public:
    static constexpr std::size_t kActionsKept = 32;

    explicit ActionLog(std::vector<CapacityAction>& actions) : actions_(actions) {}

    // Keeps a day of forecasts, from which an action learns when its load was first forecast.
    void noteForecast(const CapacityAdvice& advice);
    // Sets `expectedLoad` and `forecastMs` of an action that follows `advice`.
    void explain(CapacityAction& action, const CapacityAdvice& advice, std::int64_t leadMs) const;
    void add(CapacityAction action, Effects& effects);
    // True if an action was evaluated.
    bool observe(const CapacityInputs& inputs, std::uint32_t reactiveNodes, std::int64_t leadMs,
                 Effects& effects);

private:
    std::vector<CapacityAction>& actions_;
    std::deque<CapacityAdvice> forecasts_;
};

}  // namespace foreshard
