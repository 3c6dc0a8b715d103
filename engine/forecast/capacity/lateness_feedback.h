#pragma once
// LatenessFeedback corrects the planned capacity by the lateness that was really measured, because
// the queue model knows no skew and no slow nodes. Pure.
#include "engine/forecast/capacity/lateness_budget.h"

#include <cmath>

namespace foreshard {

class LatenessFeedback {
public:
    // `debt`: of an earlier instance.
    explicit LatenessFeedback(double debt = 0) : debt_(limited(debt)) {}

    // One hour's work and its late part, in any unit.
    void addHour(double work, double late, const CapacityTerms& terms)
    {
        if (work <= 0) return;
        budget_.addHour(work, LatenessBudget::kFade);
        const double excess = late - LatenessBudget::kAim * terms.lateShare * work;
        debt_ = limited(debt_ + std::min(excess, budget_.hourMax(terms)) / budget_.daily(terms));
    }

    // The daily budgets of late work that were overspent.
    double debt() const { return debt_; }
    // The factor for the node count: 0.98 to 1.35.
    double correction() const { return std::exp(0.02 * debt_); }

private:
    static double limited(double debt)
    {
        return std::isfinite(debt) ? std::clamp(debt, -1.0, 15.0) : 0;
    }

    LatenessBudget budget_;
    double debt_;
};

}  // namespace foreshard
