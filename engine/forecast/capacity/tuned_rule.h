#pragma once
// A capacity rule plans a smoothed signal plus headroom. The signal is the measured demand or a
// forecast of its peak. TunedRule runs a model cluster for each of many headrooms, and takes the
// least headroom that has met the lateness target. Pure.
#include "engine/forecast/capacity/lateness_budget.h"
#include "engine/forecast/capacity/model_cluster.h"
#include "engine/forecast/capacity/sliding_max.h"

#include <vector>

namespace foreshard {

struct RuleShape {
    Minute smoothMinutes = 0;    // moving average of the signal
    Minute holdMinutes = 0;      // the highest smoothed value of this period counts
    bool isProportional = true;  // false: headroom is a share of the mean demand
};

class TunedRule {
public:
    TunedRule(const RuleShape& shape, const CapacityTerms& terms, int stepMinutes, int nodes);

    void add(double demand, double signal, double meanDemand);
    // After each hour. `budget` already includes the hour.
    void closeHour(const LatenessBudget& budget, double fade);
    // Until the first call, the headroom is a fifth.
    void tune(const LatenessBudget& budget);

    double capacity() const { return capacityOf(base_, headroom_); }
    // If the signal stayed at this value for some hours.
    double capacityFor(double signal) const;
    // The remembered node-steps at the tuned headroom.
    double cost() const { return cost_; }

private:
    struct Trial {
        double headroom = 0;
        ModelCluster cluster;
        double lateInHour = 0;
        double late = 0;
        double cost = 0;
    };

    double capacityOf(double base, double headroom) const
    {
        return base + headroom * (shape_.isProportional ? base : meanDemand_);
    }

    RuleShape shape_;
    CapacityTerms terms_;
    double smoothSteps_;
    // No headroom helps until the first nodes have started and have cleared the backlog.
    double startUpSteps_;
    SlidingMax held_;
    std::vector<Trial> trials_;  // by headroom
    double steps_ = 0;
    double smoothed_ = 0;
    double base_ = 0;
    double meanDemand_ = 0;
    double headroom_ = 0.2;
    double cost_ = 0;
};

}  // namespace foreshard
