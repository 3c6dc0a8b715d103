#pragma once
// ForecastLink connects the control of a partition to the cluster's predictor, and to the
// coordinator's capacity control. An idle partition hardly uses either connection. Lives as long
// as the worker's process.
#include "engine/cluster/partition/coordinator/service_network.h"
#include "engine/common/model/message.h"
#include "engine/control/control_options.h"
#include "engine/control/scaling/capacity_link.h"

#include <atomic>
#include <mutex>

namespace foreshard {

class ForecastLink {
public:
    // `network` is that of the engine's parts. All three outlive the link.
    ForecastLink(ServiceNetwork& services, Network& network, Strand& strand);

    // Before the engine starts. `asksEndpoint`: control asks an external predictor itself.
    Status attach(ControlOptions& control, bool asksEndpoint);
    // Any thread.
    void observe(const ClusterSnapshot& status);

private:
    void report(Instant now, PartitionDemand demand);
    void onOutlook(const ServicePeer& from, const SharedBytes& bytes);
    void onRequest(const SharedBytes& bytes);
    void onReply(const ServicePeer& from, const SharedBytes& bytes);

    ServiceNetwork& services_;
    Network& network_;
    Strand& strand_;
    CapacityLink link_;
    std::string name_;  // by which control knows the predictor
    std::atomic<Ppm> arrived_{0};
    struct {
        std::mutex mutex;
        std::optional<JobOutlook> newest;
    } outlook_;
    struct {  // on the control strand
        Nanos every{0};
        std::optional<Instant> at;
        bool wasIdle = false;
        std::uint64_t records = 0;
        std::uint64_t lateRecords = 0;
    } reported_;
    struct {  // on strand_
        std::string machine;
        std::optional<std::uint64_t> idleTicks;  // none: the partition has never had input
        std::optional<PredictReply> reply;       // the newest one, without its loads
        bool isProbing = false;
    } predictor_;
    std::vector<std::shared_ptr<void>> listeners_;
};

}  // namespace foreshard
