#pragma once
// Forecasts the peak load within the lead, with the linear model and with the network, and refits
// both as the history grows. Every stored forecast was made from earlier steps only, so the outcome
// gate can replay them. Pure apart from the network.
#include "engine/common/model/capacity.h"
#include "engine/forecast/capacity/forecast/linear_quantile.h"
#include "engine/forecast/capacity/forecast/load_network.h"
#include "engine/forecast/capacity/rule_blend.h"

#include <array>
#include <map>
#include <optional>
#include <span>

namespace foreshard {

// For each step, the load and each model's forecast after that step. NaN: there is none.
struct ForecastRecord {
    std::span<const double> loads;
    std::array<std::span<const double>, 2> peaks;
    int stepMinutes = 1;

    RuleSignals at(std::size_t step) const
    {
        return {loads[step], {peaks[0][step], peaks[1][step]}};
    }
};

class LeadForecaster {
public:
    // `network` may be null, and must outlive the forecaster.
    LeadForecaster(int stepMinutes, std::size_t leadSteps, LoadNetwork* network)
        : features_(stepMinutes), leadSteps_(leadSteps), network_(network)
    {
    }

    // Long before the end of `steps`, the models are refitted less often than daily.
    void extend(std::span<const LoadStep> steps);
    // Adds steps to learn from, without refitting or forecasting.
    void skip(std::span<const LoadStep> steps);
    // Ends with all the steps of the last extend().
    ForecastRecord record() const;
    // From one step to a day ahead; empty before the first fit. `now`: the end of the last step.
    // `ppmPerLoad` converts the unit.
    std::vector<ForecastPoint> curve(std::size_t model, Minute now, double ppmPerLoad);
    // The linear model's median for the step one lead after the last. Empty before the first fit.
    std::optional<double> median();

    std::size_t leadSteps() const { return leadSteps_; }
    const std::string& networkProblem() const { return networkProblem_; }

private:
    using CurveModel = std::array<LinearQuantile, 3>;

    void refit();
    void forecastNewSteps();
    // Empty if the network is unavailable.
    std::vector<float> askNetwork(const std::vector<float>& rows);
    const CurveModel& curveModel(std::size_t horizon);

    LoadFeatures features_;
    std::size_t leadSteps_;
    LoadNetwork* network_;
    bool isNetworkReady_ = false;
    std::string networkProblem_;
    std::optional<LinearQuantile> peakModel_;
    std::map<std::size_t, CurveModel> curveModels_;  // by shortest horizon; fitted on demand
    std::array<std::vector<double>, 2> peaks_;
    std::size_t stepsSinceFit_ = 0;
};

}  // namespace foreshard
