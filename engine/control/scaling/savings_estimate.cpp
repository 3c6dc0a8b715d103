#include "engine/control/scaling/savings_estimate.h"

#include <utility>

namespace foreshard {

SavingsEstimate::SavingsEstimate(const CapacityTerms& terms, std::uint32_t nodes, double clockSpeed)
    : terms_(terms),
      clockSpeed_(clockSpeed),
      chosen_(terms, 1, static_cast<int>(nodes)),
      reactive_(chosen_),
      declared_(chosen_)
{
}

void SavingsEstimate::setTerms(const CapacityTerms& terms)
{
    if (std::exchange(terms_, terms) == terms) return;
    for (ModelCluster* cluster : {&chosen_, &reactive_, &declared_})
        cluster->setTerms(terms);
}

SavingsEstimate::Step SavingsEstimate::step(const MinuteLoad& minute, const Plans& plans,
                                            CapacityTotals& totals)
{
    if (minute.load == MinuteLoad::kMissing) return {};
    const double load = demandOf(minute);
    double avoidableLate = 0;  // in the cluster that was served last
    const auto serve = [&](ModelCluster& cluster, double planned, double correction) {
        const FluidCluster& queue = cluster.queue();
        cluster.resetTotals();
        avoidableLate = cluster.serve(load);
        const double waitMs = kCapacityMinuteMs * queue.queue() / queue.liveNodes();
        cluster.follow(planned, correction);
        return IncidentOutcome{load, queue.totals().lateWork, queue.totals().nodeSteps / 60,
                               static_cast<std::int64_t>(waitMs)};
    };
    const IncidentOutcome chosen = serve(chosen_, plans.chosen, plans.chosenCorrection);
    const IncidentOutcome reactive = serve(reactive_, plans.reactive, plans.reactiveCorrection);
    const IncidentOutcome declared = serve(declared_, plans.declared, plans.reactiveCorrection);
    totals.nodeHoursSaved += declared.nodeHours - chosen.nodeHours;
    if (minute.nanosPerRecord != 0) {
        const double recordsPerNodeMinute =
            kUsableNodeShare * 60e9 / clockSpeed_ / minute.nanosPerRecord;
        totals.lateRecordsSaved += (declared.lateWork - chosen.lateWork) * recordsPerNodeMinute;
    }
    return {chosen, reactive, static_cast<std::uint32_t>(reactive_.queue().liveNodes()),
            load > 0 ? avoidableLate / load : 0, declared};
}

}  // namespace foreshard
