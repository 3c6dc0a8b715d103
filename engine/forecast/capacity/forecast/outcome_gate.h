#pragma once
// OutcomeGate decides whether capacity follows the forecast. It does so while a rule with a
// forecast has been cheaper than every rule without one, at the same lateness, and the latest
// forecasts were neither far off nor made much work late. Pure.
#include "engine/forecast/capacity/rule_blend.h"

#include <deque>

namespace foreshard {

struct GateVerdict {
    CapacityGate gate = CapacityGate::kShortHistory;
    std::size_t model = kLinearModel;  // the one that needed fewer node-hours
    double savedShare = 0;
};

class OutcomeGate {
public:
    // As in RuleBlend.
    OutcomeGate(const CapacityTerms& terms, int stepMinutes, std::size_t models);

    void add(const RuleSignals& signals);

    const GateVerdict& verdict() const { return verdict_; }
    const RuleBlend& rules() const { return rules_; }
    // The demand and all models whose latest forecasts were not far off.
    RuleBlend::Sources trusted() const;

private:
    void scoreForecasts(const RuleSignals& signals);
    void compareLateness(double demand);
    void judge();

    RuleBlend rules_;
    CapacityTerms terms_;
    int stepMinutes_;
    ModelCluster withForecast_;
    ModelCluster withoutForecast_;
    double extraLateWork_ = 0;  // with the forecast, in the last few hours
    std::size_t leadSteps_;
    double errorSteps_;
    std::deque<RuleSignals> pending_;  // the steps whose lead has not passed
    SlidingMax peak_;
    std::array<double, kCapacityModels> logErrors_{};  // recent means
    GateVerdict verdict_;
};

}  // namespace foreshard
