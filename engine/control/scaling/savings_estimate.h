#pragma once
// SavingsEstimate serves the measured load with two model clusters: one is sized by the capacity
// that was chosen, the other by the reactive rule. Both share the model's errors, so their
// difference is zero as long as the choices agree.
#include "engine/capacity/fluid_cluster.h"
#include "engine/control/scaling/capacity_inputs.h"

namespace foreshard {

class SavingsEstimate {
public:
    struct Capacities {
        double chosen = 0;
        double reactive = 0;
    };

    SavingsEstimate(const CapacityTerms& terms, std::uint32_t nodes, double clockSpeed);

    const CapacityTerms& terms() const { return terms_; }
    // Serves one minute, adds its savings to `totals`, then resizes both clusters.
    void step(const MinuteLoad& minute, Capacities capacities, CapacityTotals& totals);

private:
    CapacityTerms terms_;
    double clockSpeed_;
    FluidCluster chosen_;
    FluidCluster reactive_;
};

}  // namespace foreshard
