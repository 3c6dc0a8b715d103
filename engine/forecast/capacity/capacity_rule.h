#pragma once
// A capacity rule turns a signal into a number of nodes. The signal is the measured load for the
// reactive rule, and the forecast peak for the forecast rule. Loads are in nodes; NaN is a gap.
// Pure.
#include "engine/common/model/capacity.h"

#include <algorithm>
#include <cstddef>
#include <span>
#include <vector>

namespace foreshard {

// The engine plans to use this share of a node. The rest absorbs what a mean over a minute and
// over all nodes hides: short bursts, uneven shards and checkpoints.
inline constexpr double kUsableNodeShare = 0.85;

// The nodes that the minute's load occupies; NaN for a missing minute.
double demandOf(const MinuteLoad& minute);

// At least `capacity`, and enough for the measured load plus the known work within one lead.
std::uint32_t nodesWanted(double capacity, double measuredLoad, double knownWorkNodeSeconds,
                          const CapacityTerms& terms);

// The same with the known work as a load.
inline int wholeNodes(double capacity, double loadAndWork, const CapacityTerms& terms)
{
    const double least = std::max({static_cast<double>(terms.minNodes), capacity, loadAndWork});
    const double nodes = std::min(least, static_cast<double>(terms.maxNodes));
    const int whole = static_cast<int>(nodes);
    return whole + (nodes > whole ? 1 : 0);
}

// How headroom grows with the signal.
enum class HeadroomGrowth : std::uint8_t {
    kConstant,
    kSquareRoot,
    kProportional
};

struct RuleShape {
    int smoothMinutes = 0;  // moving average of the signal
    int holdMinutes = 0;    // the highest smoothed value of this period counts
    double weight = 1;      // of that value
    int floorMinutes = 0;   // a slower moving average is the lower limit; 0: none
    HeadroomGrowth growth = HeadroomGrowth::kProportional;
    bool capped = false;  // a burst orders no more than the highest load in the history
};

struct RuleSetting {
    RuleShape shape;
    double headroom = 0.2;  // at the mean load, as a share of it
    double meanLoad = 1;
};

// A rule applied to a whole signal, with the headroom left open.
class CapacityCurve {
public:
    CapacityCurve(std::span<const double> signal, int stepMinutes, const RuleShape& shape,
                  double meanLoad);

    // Uses no value after `step`.
    double at(std::size_t step, double headroom) const
    {
        const Point& point = points_[step];
        return std::min(point.base + headroom * point.unit,
                        std::max(point.cap, meanLoad_ * (1 + headroom)));
    }

private:
    struct Point {
        double base = 0;
        double unit = 0;
        double cap = 0;
    };

    std::vector<Point> points_;
    double meanLoad_;
};

// The capacity after the last value of `signal`; 0 if there is none.
double latestCapacity(std::span<const double> signal, int stepMinutes, const RuleSetting& setting);
// Ignores gaps.
double meanLoadOf(std::span<const double> loads);
// Rounded, and at least one.
std::size_t stepsIn(Minute minutes, int stepMinutes);

}  // namespace foreshard
