#include "engine/control/scaling/savings_estimate.h"

#include "engine/capacity/capacity_rule.h"

namespace foreshard {

SavingsEstimate::SavingsEstimate(const CapacityTerms& terms, std::uint32_t nodes, double clockSpeed)
    : terms_(terms),
      clockSpeed_(clockSpeed),
      chosen_(static_cast<int>(nodes),
              static_cast<int>((terms.leadMs + kCapacityMinuteMs / 2) / kCapacityMinuteMs),
              static_cast<double>(terms.lateAfterMs) / kCapacityMinuteMs),
      reactive_(chosen_)
{
}

void SavingsEstimate::step(const MinuteLoad& minute, Capacities capacities, CapacityTotals& totals)
{
    if (minute.load == MinuteLoad::kMissing) return;
    const double load = demandOf(minute);
    struct Cost {
        double nodeMinutes = 0;
        double lateWork = 0;  // node-minutes
    };
    const auto serve = [&](FluidCluster& cluster, double capacity) {
        const FluidTotals before = cluster.totals();
        cluster.serve(load);
        cluster.resize(static_cast<int>(nodesWanted(capacity, load, 60 * cluster.queue(), terms_)));
        return Cost{cluster.totals().nodeSteps - before.nodeSteps,
                    cluster.totals().lateWork - before.lateWork};
    };
    const Cost chosen = serve(chosen_, capacities.chosen);
    const Cost reactive = serve(reactive_, capacities.reactive);
    totals.nodeHoursSaved += (reactive.nodeMinutes - chosen.nodeMinutes) / 60;
    if (minute.nanosPerRecord == 0) return;
    const double recordsPerNodeMinute =
        kUsableNodeShare * 60e9 / clockSpeed_ / minute.nanosPerRecord;
    totals.lateRecordsSaved += (reactive.lateWork - chosen.lateWork) * recordsPerNodeMinute;
}

}  // namespace foreshard
