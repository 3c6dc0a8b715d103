#pragma once
// SeriesForecaster forecasts one series of numbers, one or several horizons ahead: several simple
// experts and, where there is one, the model each say a number, and the forecast is a weighted mean
// of them, for each horizon with weights of its own. Who errs less gets more
// weight, and a mean of two that err apart beats both. The weights are those of ML-Poly with the
// gradient of the absolute error (Gaillard, Stoltz and van Erven 2014, "A second-order bound with
// excess losses"): it has no rate to tune, and ends not far behind the best mean that could have
// been chosen beforehand. The model is weighed against the mean of the simple ones, and not heard
// at all while it errs much more than that. Until the first wrong word of it is due, nobody knows
// that it is wrong: so it may be only so far from the simple ones as it was when it was right.
//
// p10 and p90 follow the errors: each moves a little away from the forecast when too many values
// lie beyond it, and back when too few do (Gibbs and Candes 2021, arXiv:2106.00170).
//
// Pure, and without any function whose last bit depends on the machine. Values are in the unit of
// the series.
#include "engine/common/base/ring.h"
#include "engine/forecast/predict/features.h"

#include <array>
#include <cstddef>
#include <limits>
#include <vector>

namespace foreshard {

// Weighs `kCount` numbers that are to be the same one.
template <std::size_t kCount>
class Mixture {
public:
    using Said = std::array<double, kCount>;
    Mixture() { weights_.fill(1.0 / kCount); }
    const std::array<double, kCount>& weights() const { return weights_; }
    double mix(const Said& said) const;
    // `mixed`: mix(said). `far`: no error counts for more.
    void learn(const Said& said, double mixed, double actual, double far);

private:
    void weigh();

    std::array<double, kCount> weights_{};
    std::array<double, kCount> regret_{};
    std::array<double, kCount> squares_{};
    double largest_ = 0;  // square of what one was apart from the mean, of late
};

// The middle of the newest values, of two middle ones the higher.
class MovingMedian {
public:
    explicit MovingMedian(std::size_t length) : length_(length) { sorted_.reserve(length); }
    // `values` end with the newest, and hold the one that goes.
    void push(const std::vector<double>& values);
    double median() const { return sorted_[sorted_.size() / 2]; }

private:
    std::size_t length_;
    std::vector<double> sorted_;
};

class SeriesForecaster {
public:
    struct Forecast {
        double p10 = 0;
        double p50 = 0;
        double p90 = 0;
    };
    static constexpr double kSilent = std::numeric_limits<double>::quiet_NaN();
    // Last value, two moving averages, two means, three medians; then the model.
    static constexpr std::size_t kModel = 8;
    static constexpr std::size_t kExperts = kModel + 1;
    static const std::array<const char*, kExperts>& names();

    // Of the value so many steps ahead, or of the mean of all until there. REQUIRES: horizons that
    // grow, the first at least 1.
    SeriesForecaster(const std::vector<std::size_t>& horizons, ForecastTarget target);
    SeriesForecaster(std::size_t horizon, ForecastTarget target)
        : SeriesForecaster(std::vector<std::size_t>{horizon}, target)
    {
    }

    // The newest value.
    void push(double value);
    // What the model said of the series when it was `stepsAgo` values shorter. Later than the
    // horizon's steps it is of no use any more. `which`: of the horizons.
    void heard(std::size_t stepsAgo, double model, std::size_t which = 0);
    // `model`: its forecast from here, or kSilent. All zero before the first push().
    Forecast forecast(double model = kSilent, std::size_t which = 0) const;
    // What the simple experts say of any horizon. REQUIRES: a value was pushed.
    const std::array<double, kModel>& said() const { return said_.ago(0); }
    // Of each expert, 0 to 1; `withModel`: as when it says something.
    std::array<double, kExperts> weights(bool withModel, std::size_t which = 0) const;

private:
    using Simple = Mixture<kModel>;
    struct Past {
        double model = kSilent;
        double below = 0;
        double above = 0;
    };
    // One horizon: who is right there, and how far values fall from the forecast.
    struct Ahead {
        explicit Ahead(std::size_t horizon) : steps(horizon), waiting(horizon) {}
        double mix(const Simple::Said& said, double model) const;
        // The model's word, but no further from the others' than where it has been right.
        double bounded(double model, double mixed) const;
        void learn(const Simple::Said& said, const Past& past, double actual);
        void judge(double model, double mixed, double actual);

        std::size_t steps;
        Ring<Past> waiting;  // for their value
        Simple simple;
        Mixture<2> withModel;    // of the simple ones' word and the model's
        double simpleError = 0;  // of late
        double modelError = 0;
        double proven = 0;   // so far apart was the model's word, and right, of late
        bool astray = true;  // until it has been right
        double usual = 0;    // error
        double below = 0;    // of p10, and p90 above it
        double above = 0;
    };

    Simple::Said ask() const;

    ForecastTarget target_;
    std::vector<Ahead> ahead_;
    std::vector<double> values_;  // the newest, newest last
    double slow_ = 0;             // moving averages
    double quick_ = 0;
    std::array<MovingMedian, 3> medians_{MovingMedian{5}, MovingMedian{15}, MovingMedian{40}};
    Ring<Simple::Said> said_;  // by the simple ones, from the longest horizon on
};

}  // namespace foreshard
