#pragma once
// Turns the engine's load history into capacity advice: the forecast, the verdict of the outcome
// gate, and the capacity that the forecast rule orders. Pure apart from the network.
#include "engine/forecast/capacity/forecast/outcome_gate.h"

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
    LeadForecaster& update(std::uint64_t historyId, const LoadSeries& history, std::size_t lead);

    std::shared_ptr<LoadNetwork> network_;
    std::unique_ptr<LeadForecaster> forecaster_;
    std::uint64_t historyId_ = 0;
    Minute end_ = 0;
    GateVerdict verdict_;
    CapacityTerms judgedFor_;
    Minute nextReview_ = 0;
    Minute nextCheck_ = 0;
};

}  // namespace foreshard
