#pragma once
// SavingsEstimate serves the measured load with two model clusters: one is sized by the capacity
// that was chosen, the other by the reactive rule. Both share the model's errors, so their
// difference is zero as long as the choices agree.
#include "engine/control/scaling/capacity_inputs.h"
#include "engine/forecast/capacity/fluid_cluster.h"

namespace foreshard {

class SavingsEstimate {
public:
    struct Capacities {
        double chosen = 0;
        double reactive = 0;
    };

    struct Step {
        IncidentOutcome chosen;
        IncidentOutcome reactive;
        std::uint32_t reactiveNodes = 0;  // live
    };

    SavingsEstimate(const CapacityTerms& terms, std::uint32_t nodes, double clockSpeed);

    const CapacityTerms& terms() const { return terms_; }
    // Keeps both clusters, because the lead is often first measured during a peak.
    void setTerms(const CapacityTerms& terms);
    // Serves one minute, adds its savings to `totals`, then resizes both clusters.
    Step step(const MinuteLoad& minute, Capacities capacities, CapacityTotals& totals);

private:
    CapacityTerms terms_;
    double clockSpeed_;
    FluidCluster chosen_;
    FluidCluster reactive_;
};

}  // namespace foreshard
