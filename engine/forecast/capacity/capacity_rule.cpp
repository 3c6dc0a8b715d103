#include "engine/forecast/capacity/capacity_rule.h"

#include "engine/forecast/capacity/sliding_max.h"

#include <cmath>
#include <limits>

namespace foreshard {

double demandOf(const MinuteLoad& minute)
{
    if (minute.load < 0) return std::numeric_limits<double>::quiet_NaN();
    return minute.load / (kOneNode * kUsableNodeShare);
}

std::uint32_t nodesWanted(double capacity, double measuredLoad, double knownWorkNodeSeconds,
                          const CapacityTerms& terms)
{
    const double catchUpSeconds = std::max(static_cast<double>(terms.leadMs) / 1000, 60.0);
    const double load = measuredLoad + knownWorkNodeSeconds / catchUpSeconds;
    return static_cast<std::uint32_t>(wholeNodes(capacity, load, terms));
}

CapacityCurve::CapacityCurve(std::span<const double> signal, int stepMinutes,
                             const RuleShape& shape, double meanLoad)
    : meanLoad_(meanLoad)
{
    const auto gain = [stepMinutes](int minutes) {
        return static_cast<double>(stepMinutes) / std::max(minutes, stepMinutes);
    };
    const double smoothGain = gain(shape.smoothMinutes);
    const double floorGain = gain(shape.floorMinutes);
    SlidingMax held(stepsIn(shape.holdMinutes, stepMinutes));
    SlidingMax highest(stepsIn(kLoadHistoryMinutes, stepMinutes));
    double smooth = 0;
    double slow = 0;
    double count = 0;
    Point point;
    points_.reserve(signal.size());
    for (const double value : signal) {
        if (!std::isnan(value)) {
            const double startGain = 1 / ++count;
            smooth += std::max(smoothGain, startGain) * (value - smooth);
            if (shape.floorMinutes > 0) slow += std::max(floorGain, startGain) * (value - slow);
            point.base = std::max(shape.weight * held.add(smooth), slow);
            point.unit = shape.growth == HeadroomGrowth::kConstant ? meanLoad : point.base;
            if (shape.growth == HeadroomGrowth::kSquareRoot)
                point.unit = std::sqrt(point.base * meanLoad);
            point.cap = shape.capped ? highest.add(value) : std::numeric_limits<double>::max();
        }
        points_.push_back(point);
    }
}

double latestCapacity(std::span<const double> signal, int stepMinutes, const RuleSetting& setting)
{
    if (signal.empty()) return 0;
    const CapacityCurve curve(signal, stepMinutes, setting.shape, setting.meanLoad);
    return std::max(curve.at(signal.size() - 1, setting.headroom), 0.0);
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

}  // namespace foreshard
