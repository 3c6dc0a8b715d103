#pragma once
// LatenessBudget converts the lateness target into amounts of late work, from the recent hours'
// work. Pure.
#include "engine/common/model/capacity.h"

#include <algorithm>

namespace foreshard {

class LatenessBudget {
public:
    // Tuning aims at this share of the target, because later load differs from past load.
    static constexpr double kAim = 0.6;
    // The hourly factor by which the past loses weight: a memory of 14 days.
    static constexpr double kFade = 1 - 1.0 / (14 * 24);

    void addHour(double work, double fade)
    {
        work_ = fade * work_ + work;
        hours_ = fade * hours_ + 1;
    }

    // For the remembered hours.
    double aimed(const CapacityTerms& terms) const { return kAim * terms.lateShare * work_; }
    // What the target allows in a day. Positive.
    double daily(const CapacityTerms& terms) const
    {
        return terms.lateShare * 24 * work_ / std::max(hours_, 1.0) + 1e-9;
    }
    // An hour counts for no more, so that one old burst does not set the headroom for weeks.
    double hourMax(const CapacityTerms& terms) const { return 3 * daily(terms); }

private:
    double work_ = 0;
    double hours_ = 0;
};

}  // namespace foreshard
