#pragma once
// DemandService is the part of each job's coordinator that hears the load of its partitions, and
// answers with the predictor's machine and the cluster's forecast.
#include "engine/cluster/partition/capacity/capacity_messages.h"
#include "engine/cluster/partition/capacity/job_demand.h"
#include "engine/cluster/partition/coordinator/coordinator_service.h"

namespace foreshard {

class DemandService;

// Connects the services of all jobs to the one that sizes the cluster. Used on the machine's
// strand.
struct ClusterDemand {
    std::vector<DemandService*> jobs = {};
    // Both are empty unless this machine sizes the cluster. The outlook lacks the partition's
    // share.
    std::function<OutlookMessage(bool isDeployed)> outlook = {};
    std::function<void(ClusterSnapshot&)> addCapacity = {};

    JobDemand::Totals totals() const;
};

class DemandService final : public CoordinatorService {
public:
    // `cluster` outlives the service.
    DemandService(ClusterDemand& cluster, CoordinatorPort port, bool isDeployed);
    ~DemandService() override { std::erase(cluster_.jobs, this); }
    DemandService(const DemandService&) = delete;
    DemandService& operator=(const DemandService&) = delete;

    void complete(ClusterSnapshot& status) override;

    JobDemand& demand() { return demand_; }
    const CoordinatorPort& port() const { return port_; }

private:
    struct Told {
        Epoch epoch;
        std::string predictor;
        Nanos at{0};
    };

    void onDemand(const ServicePeer& from, const SharedBytes& bytes);

    ClusterDemand& cluster_;
    CoordinatorPort port_;
    bool isDeployed_;
    JobDemand demand_{port_.view};
    std::vector<Told> told_;  // by partition
    std::size_t shownPartition_ = 0;
    std::shared_ptr<void> listener_;
};

}  // namespace foreshard
