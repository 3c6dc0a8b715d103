#include "engine/forecast/predict/series_forecaster.h"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace foreshard {
namespace {

constexpr std::size_t kLongest = 40;  // of the experts' windows
constexpr double kSlow = 0.1;
constexpr double kQuick = 0.35;
constexpr double kLargestKept = 0.9995;
constexpr double kUsualNew = 0.02;
// Of the usual error. One absurd word must not outweigh all that was learnt before it.
constexpr double kFar = 20;
// Of the usual error, how far p10 and p90 move at once; and how many values lie beyond each.
constexpr double kBandStep = 0.4;
constexpr double kBeyond = 0.1;
constexpr double kFirstBand = 1.5;
// At most a tenth of the errors can exceed ten times their mean. Without this limit, the band stays
// wide after a spike, because its steps shrink with the usual error.
constexpr double kWidestBand = 1 / kBeyond;
// The model is not heard while its newest errors are so much larger, until they are as small again.
constexpr double kErrorNew = 0.2;
constexpr double kAstray = 2;
constexpr double kProvenKept = 0.999;

double meanOf(const std::vector<double>& values, std::size_t newest)
{
    const auto count = static_cast<std::ptrdiff_t>(std::min(newest, values.size()));
    return std::accumulate(values.end() - count, values.end(), 0.0) / static_cast<double>(count);
}

}  // namespace

template <std::size_t kCount>
void Mixture<kCount>::weigh()
{
    for (std::size_t i = 0; i < kCount; ++i) {
        const double squares = largest_ + squares_[i];
        weights_[i] = squares > 0 ? std::max(regret_[i], 0.0) / squares : 0;
    }
    const double sum = std::accumulate(weights_.begin(), weights_.end(), 0.0);
    const double whole = sum > 0 ? 1 / sum : 0;
    for (double& weight : weights_)
        weight = sum > 0 ? weight * whole : 1.0 / kCount;
}

template <std::size_t kCount>
double Mixture<kCount>::mix(const Said& said) const
{
    return std::inner_product(said.begin(), said.end(), weights_.begin(), 0.0);
}

template <std::size_t kCount>
void Mixture<kCount>::learn(const Said& said, double mixed, double actual, double far)
{
    const double slope = actual < mixed ? 1 : actual > mixed ? -1 : 0;
    std::array<double, kCount> apart{};
    double largest = 0;
    for (std::size_t i = 0; i < kCount; ++i) {
        apart[i] = slope * std::clamp(mixed - said[i], -far, far);
        largest = std::max(largest, apart[i] * apart[i]);
    }
    largest_ = std::max(largest_ * kLargestKept, largest);
    for (std::size_t i = 0; i < kCount; ++i) {
        regret_[i] += apart[i];
        squares_[i] += apart[i] * apart[i];
    }
    weigh();
}

void MovingMedian::push(const std::vector<double>& values)
{
    // Numbers alone: a series has no other values.
    if (sorted_.size() == length_) {
        const double gone = values[values.size() - 1 - length_];
        sorted_.erase(std::lower_bound(sorted_.begin(), sorted_.end(), gone));
    }
    const double value = values.back();
    sorted_.insert(std::upper_bound(sorted_.begin(), sorted_.end(), value), value);
}

const std::array<const char*, SeriesForecaster::kExperts>& SeriesForecaster::names()
{
    static constexpr std::array<const char*, kExperts> kNames{
        "last", "ewma_slow", "ewma", "mean5", "mean20", "median5", "median15", "median40", "model"};
    return kNames;
}

SeriesForecaster::SeriesForecaster(const std::vector<std::size_t>& horizons, ForecastTarget target)
    : target_(target), ahead_(horizons.begin(), horizons.end()), said_(horizons.back())
{
}

void SeriesForecaster::push(double value)
{
    const bool first = values_.empty();
    const std::size_t longest = ahead_.back().steps;
    if (values_.size() == std::max(kLongest, longest) + 1) values_.erase(values_.begin());
    values_.push_back(value);
    for (MovingMedian& median : medians_)
        median.push(values_);
    slow_ = first ? value : slow_ + kSlow * (value - slow_);
    quick_ = first ? value : quick_ + kQuick * (value - quick_);
    for (Ahead& ahead : ahead_) {
        if (ahead.waiting.isFull()) {
            ahead.learn(said_.ago(ahead.steps - 1), ahead.waiting.oldest(),
                        target_ == ForecastTarget::kPoint ? value : meanOf(values_, ahead.steps));
        }
        ahead.waiting.push({kSilent, ahead.below, ahead.above});
    }
    said_.push(ask());
}

void SeriesForecaster::heard(std::size_t stepsAgo, double model, std::size_t which)
{
    Ring<Past>& waiting = ahead_[which].waiting;
    if (stepsAgo < waiting.size()) waiting.ago(stepsAgo).model = model;
}

SeriesForecaster::Simple::Said SeriesForecaster::ask() const
{
    return {values_.back(),
            slow_,
            quick_,
            meanOf(values_, 5),
            meanOf(values_, 20),
            medians_[0].median(),
            medians_[1].median(),
            medians_[2].median()};
}

std::array<double, SeriesForecaster::kExperts> SeriesForecaster::weights(bool withModel,
                                                                         std::size_t which) const
{
    const Ahead& ahead = ahead_[which];
    const auto simple = ahead.simple.weights();
    const double model = ahead.astray || !withModel ? 0 : ahead.withModel.weights()[1];
    std::array<double, kExperts> weights{};
    for (std::size_t i = 0; i < simple.size(); ++i)
        weights[i] = simple[i] * (1 - model);
    weights[kModel] = model;
    return weights;
}

double SeriesForecaster::Ahead::bounded(double model, double mixed) const
{
    return mixed + std::clamp(model - mixed, -proven, proven);
}

double SeriesForecaster::Ahead::mix(const Simple::Said& said, double model) const
{
    const double mixed = simple.mix(said);
    const bool counts = std::isfinite(model) && !astray;
    return counts ? withModel.mix({mixed, bounded(model, mixed)}) : mixed;
}

void SeriesForecaster::Ahead::judge(double model, double mixed, double actual)
{
    modelError += kErrorNew * (std::abs(actual - model) - modelError);
    simpleError += kErrorNew * (std::abs(actual - mixed) - simpleError);
    astray = modelError > (astray ? 1 : kAstray) * simpleError;
}

void SeriesForecaster::Ahead::learn(const Simple::Said& said, const Past& past, double actual)
{
    const double mixed = simple.mix(said);
    const double far = usual > 0 ? kFar * usual : std::numeric_limits<double>::max();
    double heard = mixed;
    if (std::isfinite(past.model)) {
        const double away = std::abs(past.model - mixed);
        const Mixture<2>::Said both{mixed, bounded(past.model, mixed)};
        const double together = withModel.mix(both);
        if (!astray) heard = together;
        withModel.learn(both, together, actual, far);
        judge(past.model, mixed, actual);
        const bool right = std::abs(actual - past.model) < std::abs(actual - mixed);
        proven = std::max(kProvenKept * proven, right ? away : 0);
    }
    const double error = actual - heard;
    simple.learn(said, mixed, actual, far);
    if (usual <= 0) {
        usual = std::abs(error);
        below = above = kFirstBand * usual;
        return;
    }
    usual += kUsualNew * (std::min(std::abs(error), far) - usual);
    const auto follow = [this](double& band, bool beyond) {
        band = std::clamp(band + kBandStep * usual * ((beyond ? 1.0 : 0.0) - kBeyond), 0.0,
                          kWidestBand * usual);
    };
    follow(above, error > past.above);
    follow(below, -error > past.below);
}

SeriesForecaster::Forecast SeriesForecaster::forecast(double model, std::size_t which) const
{
    if (said_.empty()) return {};
    const Ahead& ahead = ahead_[which];
    const double mixed = ahead.mix(said_.ago(0), model);
    return {mixed - ahead.below, mixed, mixed + ahead.above};
}

}  // namespace foreshard
