#pragma once
// ForecastCheck withdraws trust from a forecast that stays far from the measured load, and restores
// it once the two have agreed for a while. Pure.
#include <cstdint>
#include <optional>

namespace foreshard {

class ForecastCheck {
public:
    // In nodes.
    struct Range {
        double low = 0;
        double high = 0;
    };

    // True if isTrusted() has changed.
    bool observe(std::int64_t nowMs, Range forecast, Range measured)
    {
        const bool isFar =
            exceeds(forecast.low, measured.high) || exceeds(measured.low, forecast.high);
        if (isFar != isTrusted_) {
            doubtedSinceMs_.reset();
            return false;
        }
        const std::int64_t sinceMs = doubtedSinceMs_.value_or(nowMs);
        doubtedSinceMs_ = sinceMs;
        if (nowMs - sinceMs < (isTrusted_ ? kPatienceMs : 2 * kPatienceMs)) return false;
        doubtedSinceMs_.reset();
        isTrusted_ = !isTrusted_;
        return true;
    }

    bool isTrusted() const { return isTrusted_; }

private:
    static constexpr std::int64_t kPatienceMs = 30'000;

    static bool exceeds(double load, double other) { return load > 3 * other + 0.25; }

    bool isTrusted_ = true;
    std::optional<std::int64_t> doubtedSinceMs_;  // the observations contradict isTrusted_
};

}  // namespace foreshard
