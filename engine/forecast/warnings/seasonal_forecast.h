#pragma once
// SeasonalForecast expects a series to repeat the median of the same quarter hour on the last seven
// days, scaled by its recent level. Whatever it says about a minute uses earlier minutes only, so
// one object serves both a live job and a backtest. Pure.
#include "engine/common/model/capacity.h"

#include <optional>
#include <vector>

namespace foreshard {

class SeasonalForecast {
public:
    static constexpr Minute kQuarterHour = 15;
    // There is no forecast with a shorter history.
    static constexpr Minute kHistoryMin = 4 * kMinutesPerDay;

    // One value a minute; NaN: a gap. Below, `now` counts the minutes that are known.
    explicit SeasonalForecast(std::vector<double> values);

    Minute size() const { return std::ssize(values_); }
    // NaN: most of the minutes are gaps.
    double mean(Minute from, Minute to) const;
    // For the quarter hour before `end`, at the level of earlier days. NaN: unknown.
    // REQUIRES: end <= size() + kMinutesPerDay.
    double usual(Minute end) const;
    // For the minute that begins `ahead` minutes after `now`. Without a seasonal history, this is
    // the mean of the last minutes.
    class Curve {
    public:
        double at(Minute ahead) const;
        bool isSeasonal() const { return isSeasonal_; }

    private:
        friend class SeasonalForecast;
        const SeasonalForecast* forecast_ = nullptr;
        Minute now_ = 0;
        bool isSeasonal_ = false;
        double level_ = 1;
        double dailyLevel_ = 1;
        double recent_ = 0;
    };
    // Borrows this object.
    Curve curveFrom(Minute now) const;

    // What the quarter hour before `now` should have had.
    double expected(Minute now) const;
    // A quarter hour with less than this share of expected() is unusually low. Nothing: there is
    // too little history.
    std::optional<double> lowShare(Minute now) const;
    bool isLow(Minute now) const;

private:
    double level(Minute from, Minute to) const;
    void learnLowShares();

    std::vector<double> values_;
    std::vector<double> sums_;  // of the values before each minute
    std::vector<Minute> counts_;
    std::vector<double> usual_;
    std::vector<double> usualSums_;  // of the minutes that have both a value and a usual one
    std::vector<double> pairedSums_;
    std::vector<std::optional<double>> lowShares_;  // by day of the series
};

// Of values that are not empty.
double quantileOf(std::vector<double> values, double share);

}  // namespace foreshard
