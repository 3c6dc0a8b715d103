#include "engine/forecast/warnings/seasonal_forecast.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

namespace foreshard {
namespace {

constexpr double kGap = std::numeric_limits<double>::quiet_NaN();
constexpr Minute kSeasonDays = 7;
constexpr std::size_t kSeasonDaysMin = 2;
constexpr Minute kLevelMinutes = 60;
constexpr Minute kLevelDelay = 30;     // so that a drop does not lower its own expectation
constexpr double kLevelFadesIn = 120;  // minutes
constexpr Minute kCurveLevelMinutes = 480;
constexpr double kLevelMax = 10;
constexpr std::size_t kLowDays = 14;
constexpr std::size_t kLowDaysMin = 2;
constexpr double kLowMargin = 1.65;  // on a logarithmic scale
constexpr double kLowShareMax = 0.85;
constexpr double kLowShareMin = 0.02;

std::size_t placeOf(Minute minute) { return static_cast<std::size_t>(minute); }

}  // namespace

double quantileOf(std::vector<double> values, double share)
{
    std::ranges::sort(values);
    const double place = share * static_cast<double>(values.size() - 1);
    const auto below = static_cast<std::size_t>(place);
    return std::lerp(values[below], values[std::min(below + 1, values.size() - 1)],
                     place - std::floor(place));
}

SeasonalForecast::SeasonalForecast(std::vector<double> values)
    : values_(std::move(values)), sums_{0}, counts_{0}, usualSums_{0}, pairedSums_{0}
{
    for (const double value : values_) {
        sums_.push_back(sums_.back() + (std::isfinite(value) ? value : 0));
        counts_.push_back(counts_.back() + (std::isfinite(value) ? 1 : 0));
    }
    std::array<double, kSeasonDays> days{};
    for (Minute end = 0; end <= size() + kMinutesPerDay; ++end) {
        std::size_t count = 0;
        for (Minute day = 1; day <= kSeasonDays; ++day) {
            const Minute then = end - day * kMinutesPerDay;
            const double value = mean(then - kQuarterHour, then);
            if (std::isnan(value)) continue;
            std::size_t place = count++;
            for (; place > 0 && days[place - 1] > value; --place)
                days[place] = days[place - 1];
            days[place] = value;
        }
        usual_.push_back(count < kSeasonDaysMin ? kGap
                                                : (days[count / 2] + days[(count - 1) / 2]) / 2);
    }
    for (Minute end = 1; end <= size(); ++end) {
        const double value = mean(end - kQuarterHour, end);
        const bool isPaired = !std::isnan(value) && !std::isnan(usual(end));
        usualSums_.push_back(usualSums_.back() + (isPaired ? usual(end) : 0));
        pairedSums_.push_back(pairedSums_.back() + (isPaired ? value : 0));
    }
    learnLowShares();
}

double SeasonalForecast::mean(Minute from, Minute to) const
{
    const std::size_t first = placeOf(std::clamp<Minute>(from, 0, size()));
    const std::size_t last = placeOf(std::clamp<Minute>(to, 0, size()));
    const Minute known = counts_[last] - counts_[first];
    if (2 * known <= to - from) return kGap;
    return std::max(0.0, sums_[last] - sums_[first]) / static_cast<double>(known);
}

double SeasonalForecast::usual(Minute end) const { return usual_.at(placeOf(end)); }

double SeasonalForecast::level(Minute from, Minute to) const
{
    const std::size_t first = placeOf(std::max<Minute>(from, 0));
    const std::size_t last = placeOf(std::max<Minute>(to, 0));
    const double usually = usualSums_[last] - usualSums_[first];
    if (usually <= 0) return 1;
    return std::clamp((pairedSums_[last] - pairedSums_[first]) / usually, 1 / kLevelMax, kLevelMax);
}

double SeasonalForecast::expected(Minute now) const
{
    return usual(now) * level(now - kLevelDelay - kLevelMinutes, now - kLevelDelay);
}

// The limit of each day follows from the lowest shares on the days before.
void SeasonalForecast::learnLowShares()
{
    std::vector<double> lows;
    for (Minute first = 0; first <= size(); first += kMinutesPerDay) {
        std::optional<double>& limit = lowShares_.emplace_back();
        if (lows.size() >= kLowDaysMin)
            limit =
                std::clamp(std::pow(quantileOf(lows, 0.5), kLowMargin), kLowShareMin, kLowShareMax);
        double low = kGap;
        for (Minute now = first; now < std::min(size(), first + kMinutesPerDay); ++now)
            if (const double wanted = expected(now); wanted > 0)
                low = std::fmin(low, mean(now - kQuarterHour, now) / wanted);
        if (!std::isnan(low)) lows.push_back(low);
        if (lows.size() > kLowDays) lows.erase(lows.begin());
    }
}

std::optional<double> SeasonalForecast::lowShare(Minute now) const
{
    return lowShares_.at(placeOf(now / kMinutesPerDay));
}

bool SeasonalForecast::isLow(Minute now) const
{
    const std::optional<double> limit = lowShare(now);
    return limit && mean(now - kQuarterHour, now) < *limit * expected(now);
}

SeasonalForecast::Curve SeasonalForecast::curveFrom(Minute now) const
{
    Curve curve;
    curve.forecast_ = this;
    curve.now_ = now;
    curve.isSeasonal_ = now >= kHistoryMin && !std::isnan(usual(now));
    curve.level_ = level(now - kCurveLevelMinutes, now);
    curve.dailyLevel_ = level(now - kMinutesPerDay, now);
    curve.recent_ = std::fmax(0.0, mean(now - std::min(now, kQuarterHour), now));
    return curve;
}

double SeasonalForecast::Curve::at(Minute ahead) const
{
    // The middle of a quarter hour stands for it, and later days repeat the first.
    const Minute end = now_ + (ahead + kQuarterHour / 2) % kMinutesPerDay + 1;
    const double usually = isSeasonal_ ? forecast_->usual(end) : kGap;
    if (std::isnan(usually)) return recent_;
    const double kept = std::exp(-static_cast<double>(ahead) / kLevelFadesIn);
    return usually * std::lerp(dailyLevel_, level_, kept);
}

}  // namespace foreshard
