#include "engine/forecast/capacity/capacity_rule.h"

#include <cmath>
#include <limits>

namespace foreshard {

double demandOf(const MinuteLoad& minute)
{
    if (minute.load < 0) return std::numeric_limits<double>::quiet_NaN();
    return minute.load / (kOneNode * kUsableNodeShare);
}

double meanLoadOf(std::span<const double> loads)
{
    double sum = 0;
    double count = 0;
    for (const double load : loads) {
        if (std::isnan(load)) continue;
        sum += load;
        ++count;
    }
    return count > 0 ? sum / count : 0;
}

std::size_t stepsIn(Minute minutes, int stepMinutes)
{
    return static_cast<std::size_t>(std::max<Minute>((minutes + stepMinutes / 2) / stepMinutes, 1));
}

std::size_t leadStepsOf(const CapacityTerms& terms, int stepMinutes)
{
    const std::int64_t stepMs = kCapacityMinuteMs * stepMinutes;
    const auto leadMs =
        std::clamp<std::int64_t>(terms.leadMs, 1, kCapacityMinuteMs * kMinutesPerDay);
    return static_cast<std::size_t>((leadMs + stepMs - 1) / stepMs);
}

}  // namespace foreshard
