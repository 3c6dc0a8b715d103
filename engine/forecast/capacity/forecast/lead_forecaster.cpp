#include "engine/forecast/capacity/forecast/lead_forecaster.h"

#include "engine/forecast/capacity/capacity_rule.h"

#include <algorithm>
#include <cmath>
#include <limits>

namespace foreshard {
namespace {

constexpr Minute kFirstFitMinutes = 180;
constexpr double kPeakQuantile = 0.97;
// Extends the distance from the network's p50 to its p90 to about kPeakQuantile.
constexpr double kPeakSpread = 1.9;
constexpr std::size_t kLinearExamples = 4000;
constexpr std::size_t kNetworkExamples = 8000;
constexpr std::size_t kCurveExamples = 1500;
constexpr std::size_t kCurveBandFactor = 8;  // one linear model serves horizons of h to 8 h

std::vector<std::size_t> curveHorizons(int stepMinutes)
{
    std::vector<std::size_t> horizons;
    for (Minute ahead = 1; ahead <= kMinutesPerDay; ahead += ahead < 5 ? 1 : ahead < 120 ? 5 : 30)
        horizons.push_back(stepsIn(ahead, stepMinutes));
    horizons.erase(std::unique(horizons.begin(), horizons.end()), horizons.end());
    return horizons;
}

}  // namespace

void LeadForecaster::extend(std::span<const LoadStep> steps)
{
    const std::size_t day = stepsIn(kMinutesPerDay, features_.stepMinutes());
    const std::size_t kept = stepsIn(kLoadHistoryMinutes, features_.stepMinutes());
    if (features_.size() >= kept + day) {
        const std::size_t expired = features_.size() - kept;
        features_.dropOldest(expired);
        for (std::vector<double>& peaks : peaks_)
            peaks.erase(peaks.begin(), peaks.begin() + static_cast<std::ptrdiff_t>(expired));
    }
    const std::size_t firstFit = stepsIn(kFirstFitMinutes, features_.stepMinutes()) + leadSteps_;
    std::size_t remaining = steps.size();
    for (const LoadStep& step : steps) {
        features_.add(step);
        const std::size_t interval = std::min(features_.size() / 3, std::max(day, --remaining / 6));
        if (std::isnan(step.load) || ++stepsSinceFit_ < std::max(interval, firstFit)) continue;
        forecastNewSteps();
        refit();
    }
    forecastNewSteps();
}

void LeadForecaster::skip(std::span<const LoadStep> steps)
{
    for (const LoadStep& step : steps) {
        features_.add(step);
        if (!std::isnan(step.load)) ++stepsSinceFit_;
    }
    for (std::vector<double>& peaks : peaks_)
        peaks.resize(features_.size(), std::numeric_limits<double>::quiet_NaN());
}

std::optional<double> LeadForecaster::median()
{
    if (!peakModel_) return std::nullopt;
    const std::size_t step = features_.size() - 1;
    std::vector<float> row;
    features_.appendRow(step, leadSteps_, row);
    return features_.loadOf(step, leadSteps_, curveModel(leadSteps_)[1].predict(row));
}

ForecastRecord LeadForecaster::record() const
{
    return {
        features_.loads(), {peaks_[kLinearModel], peaks_[kNetworkModel]}, features_.stepMinutes()};
}

void LeadForecaster::refit()
{
    stepsSinceFit_ = 0;
    curveModels_.clear();
    const HorizonRange lead{leadSteps_, leadSteps_};
    const std::size_t steps = features_.size();
    LoadExamples examples;
    features_.drawExamples(lead, std::min(kLinearExamples, 2 * steps), steps, examples);
    peakModel_.emplace(examples, kPeakTarget, kPeakQuantile);
    if (network_ == nullptr || examples.size() == 0) return;
    const std::size_t count = std::min(kNetworkExamples, 4 * steps);
    features_.drawExamples(lead, count, steps + 1, examples);
    features_.drawExamples({1, stepsIn(kMinutesPerDay, features_.stepMinutes())}, count / 4, steps,
                           examples);
    const Status learned = network_->learn(examples);
    isNetworkReady_ = learned.ok();
    networkProblem_ = learned.ok() ? "" : learned.error().message;
}

std::vector<float> LeadForecaster::askNetwork(const std::vector<float>& rows)
{
    if (!isNetworkReady_) return {};
    auto outputs = network_->predict(rows);
    if (outputs.ok()) return std::move(*outputs);
    isNetworkReady_ = false;
    networkProblem_ = outputs.error().message;
    return {};
}

void LeadForecaster::forecastNewSteps()
{
    const std::size_t first = peaks_[kLinearModel].size();
    for (std::vector<double>& peaks : peaks_)
        peaks.resize(features_.size(), std::numeric_limits<double>::quiet_NaN());
    if (!peakModel_) return;
    std::vector<float> rows;
    for (std::size_t step = first; step < features_.size(); ++step)
        features_.appendRow(step, leadSteps_, rows);
    const std::vector<float> outputs = askNetwork(rows);
    for (std::size_t row = 0, step = first; step < features_.size(); ++row, ++step) {
        const double linear = peakModel_->predict(std::span(rows).subspan(row * kLoadFeatureCount));
        peaks_[kLinearModel][step] = features_.loadOf(step, leadSteps_, linear);
        if (outputs.empty()) continue;
        const float* peak = &outputs[row * kLoadOutputCount + 3 * kPeakTarget];
        peaks_[kNetworkModel][step] =
            features_.loadOf(step, leadSteps_, peak[1] + kPeakSpread * (peak[2] - peak[1]));
    }
}

const LeadForecaster::CurveModel& LeadForecaster::curveModel(std::size_t horizon)
{
    std::size_t shortest = 1;
    while (shortest * kCurveBandFactor <= std::min(horizon, features_.size() / 3))
        shortest *= kCurveBandFactor;
    const auto [entry, isNew] = curveModels_.try_emplace(shortest);
    if (isNew) {
        const std::size_t day = stepsIn(kMinutesPerDay, features_.stepMinutes());
        LoadExamples examples;
        features_.drawExamples({shortest, std::min(shortest * kCurveBandFactor, day)},
                               kCurveExamples, shortest, examples);
        entry->second = {LinearQuantile(examples, kPointTarget, 0.1),
                         LinearQuantile(examples, kPointTarget, 0.5),
                         LinearQuantile(examples, kPointTarget, 0.9)};
    }
    return entry->second;
}

std::vector<ForecastPoint> LeadForecaster::curve(std::size_t model, Minute now, double ppmPerLoad)
{
    if (!peakModel_) return {};
    const std::size_t step = features_.size() - 1;
    const std::vector<std::size_t> horizons = curveHorizons(features_.stepMinutes());
    std::vector<float> rows;
    for (const std::size_t horizon : horizons)
        features_.appendRow(step, horizon, rows);
    const std::vector<float> outputs =
        model == kNetworkModel ? askNetwork(rows) : std::vector<float>{};
    // After a sudden change of level, the models can extrapolate far beyond any recorded load.
    double lowest = std::numeric_limits<double>::max();
    double highest = 0;
    for (const double load : features_.loads()) {
        lowest = std::fmin(lowest, load);
        highest = std::fmax(highest, load);
    }
    std::vector<ForecastPoint> points;
    for (std::size_t row = 0; row < horizons.size(); ++row) {
        const auto inputs = std::span(rows).subspan(row * kLoadFeatureCount);
        std::array<Ppm, 3> loads{};
        for (std::size_t i = 0; i < loads.size(); ++i) {
            const double output = outputs.empty()
                                      ? curveModel(horizons[row])[i].predict(inputs)
                                      : outputs[row * kLoadOutputCount + 3 * kPointTarget + i];
            const double load = features_.loadOf(step, horizons[row], output);
            loads[i] = clampPpm(ppmPerLoad * std::min(std::max(load, lowest), 2 * highest));
        }
        std::ranges::sort(loads);
        const Minute minute =
            now + static_cast<Minute>(horizons[row] - 1) * features_.stepMinutes();
        points.push_back({minute, loads[0], loads[1], loads[2]});
    }
    return points;
}

}  // namespace foreshard
