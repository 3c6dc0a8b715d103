#pragma once
// SavingsEstimate serves the measured load with model clusters: one is sized as the real cluster
// is, the others without the forecast. All share the model's errors, so their difference is zero as
// long as the choices agree. Pure.
#include "engine/control/scaling/capacity_inputs.h"
#include "engine/forecast/capacity/model_cluster.h"

namespace foreshard {

class SavingsEstimate {
public:
    // Capacities in nodes.
    struct Plans {
        double chosen = 0;
        double reactive = 0;
        double declared = 0;  // by the reactive rule and declared events
        // See LatenessFeedback.
        double chosenCorrection = 1;
        double reactiveCorrection = 1;
    };

    struct Step {
        IncidentOutcome chosen;
        IncidentOutcome reactive;
        std::uint32_t reactiveNodes = 0;  // live
        double avoidableLateShare = 0;    // without the forecast, but with declared events
        IncidentOutcome declared = {};    // likewise
    };

    SavingsEstimate(const CapacityTerms& terms, std::uint32_t nodes, double clockSpeed);

    // Keeps the clusters, because the lead is often first measured during a peak.
    void setTerms(const CapacityTerms& terms);
    // Serves one minute, adds the forecast's savings to `totals`, then resizes the clusters.
    // Declared events count on both sides of those savings.
    Step step(const MinuteLoad& minute, const Plans& plans, CapacityTotals& totals);

private:
    CapacityTerms terms_;
    double clockSpeed_;
    ModelCluster chosen_;
    ModelCluster reactive_;
    ModelCluster declared_;
};

}  // namespace foreshard
