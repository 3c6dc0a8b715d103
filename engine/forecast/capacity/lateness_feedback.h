#pragma once
// LatenessFeedback corrects the planned capacity by the lateness that was really measured, because
// the queue model knows no skew and no slow nodes. Pure.
//
// The reactive rule can need a larger correction than the forecast, and must have it as soon as the
// gate closes. Its correction is therefore learnt from a queue model while the forecast is in use.
#include "engine/forecast/capacity/lateness_budget.h"

#include <cmath>

namespace foreshard {

class LatenessFeedback {
public:
    // In any unit of work.
    struct Hour {
        double work = 0;
        double late = 0;
        double reactiveLate = 0;  // modelled while the gate is open, otherwise as measured
    };

    // `debt`: of an earlier instance.
    explicit LatenessFeedback(double debt = 0) : debt_(limited(debt)), reactiveDebt_(debt_) {}

    void addHour(const Hour& hour, const CapacityTerms& terms)
    {
        if (hour.work <= 0) return;
        budget_.addHour(hour.work, LatenessBudget::kFade);
        const auto overspent = [&](double late) {
            const double excess = late - LatenessBudget::kAim * terms.lateShare * hour.work;
            return std::min(excess, budget_.hourMax(terms)) / budget_.daily(terms);
        };
        debt_ = limited(debt_ + overspent(hour.late));
        reactiveDebt_ = std::max(debt_, limited(reactiveDebt_ + overspent(hour.reactiveLate)));
    }

    // The daily budgets of late work that were overspent.
    double debt() const { return debt_; }
    // The factor for the node count: 0.98 to 1.35.
    double correction(bool followsForecast) const
    {
        return std::exp(0.02 * (followsForecast ? debt_ : reactiveDebt_));
    }

private:
    static double limited(double debt)
    {
        return std::isfinite(debt) ? std::clamp(debt, -1.0, 15.0) : 0;
    }

    LatenessBudget budget_;
    double debt_;
    double reactiveDebt_;  // at least debt_
};

}  // namespace foreshard
