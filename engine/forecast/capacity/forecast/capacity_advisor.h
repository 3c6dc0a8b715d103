#pragma once
// Turns the engine's load history into capacity advice: the forecast, the verdict of the outcome
// gate, and the capacity to plan while that gate is open. Pure apart from the network.
#include "engine/forecast/capacity/forecast/lead_forecaster.h"
#include "engine/forecast/capacity/forecast/outcome_gate.h"
#include "engine/forecast/capacity/forecast/rate_forecaster.h"

#include <memory>

namespace foreshard {

class CapacityAdvisor {
public:
    // Without a network, the linear model forecasts.
    explicit CapacityAdvisor(std::shared_ptr<LoadNetwork> network) : network_(std::move(network)) {}

    // Takes seconds after a change of `historyId` or of the lead, because all past forecasts are
    // made again. REQUIRES: the history is not empty.
    CapacityAdvice advise(std::uint64_t historyId, const LoadSeries& history,
                          const CapacityTerms& terms);

private:
    // Returns the number of new steps.
    std::size_t forecast(std::uint64_t historyId, const LoadSeries& history, std::size_t lead);
    const OutcomeGate& judge(std::size_t newSteps, const CapacityTerms& terms);

    std::shared_ptr<LoadNetwork> network_;
    std::unique_ptr<LeadForecaster> forecaster_;
    std::unique_ptr<OutcomeGate> gate_;
    std::uint64_t historyId_ = 0;
    Minute end_ = 0;
    CapacityTerms judgedFor_;
    RateForecaster rates_;
};

}  // namespace foreshard
