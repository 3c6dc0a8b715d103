#include "engine/control/scaling/savings_estimate.h"

#include "engine/forecast/capacity/capacity_rule.h"

namespace foreshard {

SavingsEstimate::SavingsEstimate(const CapacityTerms& terms, std::uint32_t nodes, double clockSpeed)
    : terms_(terms),
      clockSpeed_(clockSpeed),
      chosen_(static_cast<int>(nodes), 1, 0),
      reactive_(chosen_)
{
    setTerms(terms);
}

void SavingsEstimate::setTerms(const CapacityTerms& terms)
{
    terms_ = terms;
    for (FluidCluster* cluster : {&chosen_, &reactive_}) {
        cluster->retune(
            static_cast<int>((terms.leadMs + kCapacityMinuteMs / 2) / kCapacityMinuteMs),
            static_cast<double>(terms.lateAfterMs) / kCapacityMinuteMs);
    }
}

SavingsEstimate::Step SavingsEstimate::step(const MinuteLoad& minute, Capacities capacities,
                                            CapacityTotals& totals)
{
    if (minute.load == MinuteLoad::kMissing) return {};
    const double load = demandOf(minute);
    const auto serve = [&](FluidCluster& cluster, double capacity) {
        const FluidTotals before = cluster.totals();
        cluster.serve(load);
        const double waitMs = kCapacityMinuteMs * cluster.queue() / cluster.liveNodes();
        cluster.resize(static_cast<int>(nodesWanted(capacity, load, 60 * cluster.queue(), terms_)));
        return IncidentOutcome{load, cluster.totals().lateWork - before.lateWork,
                               (cluster.totals().nodeSteps - before.nodeSteps) / 60,
                               static_cast<std::int64_t>(waitMs)};
    };
    const IncidentOutcome chosen = serve(chosen_, capacities.chosen);
    const IncidentOutcome reactive = serve(reactive_, capacities.reactive);
    totals.nodeHoursSaved += reactive.nodeHours - chosen.nodeHours;
    if (minute.nanosPerRecord != 0) {
        const double recordsPerNodeMinute =
            kUsableNodeShare * 60e9 / clockSpeed_ / minute.nanosPerRecord;
        totals.lateRecordsSaved += (reactive.lateWork - chosen.lateWork) * recordsPerNodeMinute;
    }
    return {chosen, reactive, static_cast<std::uint32_t>(reactive_.liveNodes())};
}

}  // namespace foreshard
