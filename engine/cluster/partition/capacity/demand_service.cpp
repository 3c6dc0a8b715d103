#include "engine/cluster/partition/capacity/demand_service.h"

#include "engine/control/scaling/capacity_inputs.h"

namespace foreshard {
namespace {

constexpr Nanos kOutlookEvery = 1500ms;
constexpr double kShownPartitionWeight = 1.5;

// That of the busiest partition, with the counters of all. The partition `shown` is preferred, so
// that the status does not alternate between equals.
PredictorStatus predictorOfCluster(const CoordinatorView& view, std::size_t& shown)
{
    const auto rank = [](const CoordinatorView::Partition& partition, double weight) {
        return std::pair(!partition.summary.predictor.gate.empty() && !partition.replaced,
                         weight * partition.forecast.value_or(0));
    };
    const std::vector<CoordinatorView::Partition>& all = view.partitions();
    for (std::size_t id = 0; id < all.size(); ++id)
        if (rank(all[id], 1) > rank(all[shown], kShownPartitionWeight)) shown = id;
    PredictorStatus status = all.at(shown).summary.predictor;
    status.answered = status.missed = 0;
    for (const CoordinatorView::Partition& partition : all) {
        status.answered += partition.summary.predictor.answered;
        status.missed += partition.summary.predictor.missed;
    }
    return status;
}

}  // namespace

JobDemand::Totals ClusterDemand::totals() const
{
    std::vector<JobDemand::Totals> all;
    all.reserve(jobs.size());
    for (DemandService* const job : jobs)
        all.push_back(job->demand().totals());
    return JobDemand::sumOf(all);
}

DemandService::DemandService(ClusterDemand& cluster, CoordinatorPort port, bool isDeployed)
    : cluster_(cluster),
      port_(std::move(port)),
      isDeployed_(isDeployed),
      told_(port_.view.partitions().size()),
      listener_(port_.services.listen(kDemandService, port_.env.strand,
                                      std::bind_front(&DemandService::onDemand, this)))
{
    cluster_.jobs.push_back(this);
}

void DemandService::complete(ClusterSnapshot& status)
{
    if (cluster_.addCapacity) cluster_.addCapacity(status);
    status.predictor = predictorOfCluster(port_.view, shownPartition_);
}

void DemandService::onDemand(const ServicePeer& from, const SharedBytes& bytes)
{
    const std::vector<PartitionAssignment>& rows = port_.view.table().rows;
    if (from.partition >= told_.size() || rows[from.partition].owner != from.machine) return;
    const std::optional<PartitionDemand> demand = decodeDemand(bytes);
    if (!demand || !port_.view.isComplete() || !cluster_.outlook) return;
    demand_.heard(from.partition, *demand);
    OutlookMessage message = cluster_.outlook(isDeployed_);
    Told next{rows[from.partition].epoch, message.predictor, port_.view.now()};
    Told& told = told_[from.partition];
    if (told.epoch == next.epoch && told.predictor == next.predictor
        && next.at - told.at < kOutlookEvery)
        return;
    told = std::move(next);
    message.outlook.share = demand_.shareOf(from.partition, cluster_.totals().load);
    port_.services.send(from, kDemandService, encodeOutlook(message));
}

}  // namespace foreshard
