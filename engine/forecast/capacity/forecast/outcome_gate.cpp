#include "engine/forecast/capacity/forecast/outcome_gate.h"

#include <cmath>

namespace foreshard {
namespace {

constexpr Minute kGateHistoryMin = kMinutesPerDay * 3 / 2;
// The gate closes only at no saving, so that it does not alternate between equal rules.
constexpr double kSavingToOpen = 0.005;
constexpr Minute kErrorMinutes = 15;
constexpr double kErrorFactorMax = 3;
constexpr double kExtraLatenessMinutes = 360;

}  // namespace

OutcomeGate::OutcomeGate(const CapacityTerms& terms, int stepMinutes, std::size_t models)
    : rules_(terms, stepMinutes, models),
      terms_(terms),
      stepMinutes_(stepMinutes),
      withForecast_(terms, stepMinutes, 1),
      withoutForecast_(withForecast_),
      leadSteps_(leadStepsOf(terms, stepMinutes)),
      errorSteps_(static_cast<double>(stepsIn(kErrorMinutes, stepMinutes))),
      peak_(leadSteps_)
{
}

void OutcomeGate::add(const RuleSignals& signals)
{
    if (std::isnan(signals.demand)) return;
    rules_.add(signals);
    scoreForecasts(signals);
    compareLateness(signals.demand);
    if (rules_.minutes() >= kGateHistoryMin) judge();
}

void OutcomeGate::scoreForecasts(const RuleSignals& signals)
{
    const double peak = peak_.add(signals.demand);
    pending_.push_back(signals);
    if (pending_.size() <= leadSteps_) return;
    const double offset = 0.1 * rules_.meanDemand() + 1e-9;
    for (std::size_t model = 0; model < kCapacityModels; ++model) {
        const double error = std::log((pending_.front().peaks[model] + offset) / (peak + offset));
        if (std::isfinite(error)) logErrors_[model] += (error - logErrors_[model]) / errorSteps_;
    }
    pending_.pop_front();
}

void OutcomeGate::compareLateness(double demand)
{
    extraLateWork_ *= std::exp(-stepMinutes_ / kExtraLatenessMinutes);
    extraLateWork_ += withForecast_.serve(demand) - withoutForecast_.serve(demand);
    withForecast_.follow(rules_.capacity(trusted()));
    withoutForecast_.follow(rules_.capacity({}));
}

RuleBlend::Sources OutcomeGate::trusted() const
{
    RuleBlend::Sources sources;
    for (std::size_t model = 0; model < kCapacityModels; ++model)
        sources.models[model] = std::abs(logErrors_[model]) < std::log(kErrorFactorMax);
    return sources;
}

void OutcomeGate::judge()
{
    const std::optional<double> reactive = rules_.cost({});
    const std::optional<double> linear = rules_.cost({false, {true, false}});
    const std::optional<double> forecast = rules_.cost({false, {true, true}});
    if (!reactive || !forecast) return;
    const bool hadSaved =
        verdict_.gate == CapacityGate::kOpen || verdict_.gate == CapacityGate::kRecentLoss;
    verdict_.model = forecast == linear ? kLinearModel : kNetworkModel;
    verdict_.savedShare = 1 - *forecast / *reactive;
    const double dailyLateWork =
        terms_.lateShare * rules_.meanDemand() * kMinutesPerDay / stepMinutes_;
    if (verdict_.savedShare <= (hadSaved ? 0 : kSavingToOpen))
        verdict_.gate = CapacityGate::kNoSaving;
    else if (!trusted().models[verdict_.model] || extraLateWork_ > dailyLateWork)
        verdict_.gate = CapacityGate::kRecentLoss;
    else
        verdict_.gate = CapacityGate::kOpen;
}

}  // namespace foreshard
