#pragma once
// JobMachine is one machine's part of one generation of a job of the catalog: an agent, a router
// and, while the machine leads, a coordinator. These are the deployed job's classes, with their own
// addresses and their own keys in the control log. Lives on the machine's strand.
#include "engine/cluster/jobs/aligned_strand.h"
#include "engine/cluster/jobs/catalog_messages.h"
#include "engine/cluster/jobs/job_catalog.h"
#include "engine/cluster/partition/coordinator/coordinator.h"
#include "engine/cluster/partition/coordinator/partition_machine.h"
#include "engine/cluster/partition/coordinator/service_router.h"

namespace foreshard {

// How the keys of a job's blobs begin.
inline constexpr BytesView kJobBlobPrefix = "jobs/";

// Sets the state and the figures of a job.
void describePartitions(const ClusterSnapshot& status, CatalogEntry& entry);

class JobMachine {
public:
    // `machine` and `workers` outlive this object.
    JobMachine(PartitionMachine& machine, const std::string& self, const CatalogJob& job,
               PartitionWorkers& workers, LogSink log);
    ~JobMachine();
    JobMachine(const JobMachine&) = delete;
    JobMachine& operator=(const JobMachine&) = delete;

    Status start();
    // `sender` is proven.
    void receive(const Machine& sender, JobTraffic traffic);
    // Call this whenever the leader's catalog changes, and in each of its ticks.
    void follow(const Roster& cluster, const CatalogJob& job);
    // False also once the job has another generation: the host then replaces this object.
    bool needsCoordinator() const;
    // `leader` is valid until resign(). `complete` adds to the job's status.
    // REQUIRES: needsCoordinator().
    void lead(const CoordinatorPort& leader, const std::function<void(ClusterSnapshot&)>& complete,
              const std::vector<MakeCoordinatorService>& more, AdvanceJob advance);
    void resign();

    // The reprocessing job, which neither follows a drain or cordon nor counts as load.
    bool isPinned() const { return !host_.empty(); }
    Strand& strand() { return strand_; }
    Agent& agent() { return agent_; }
    ServiceRouter& router() { return router_; }
    // Null unless this machine leads.
    Coordinator* coordinator() { return coordinator_.get(); }
    // Sets the state and the figures, as far as this machine knows them.
    void describe(CatalogEntry& entry) const;

private:
    class Traffic;
    class Log;

    PartitionMachine& machine_;
    Roster roster_;
    std::uint64_t generation_;  // of the agent
    std::string host_;          // see CatalogJob
    JobLoads ownLoads_;         // of a pinned job
    std::unique_ptr<Traffic> traffic_;
    AlignedStrand strand_;
    Env env_;
    Agent agent_;
    ServiceRouter router_;
    std::shared_ptr<void> drillListener_;
    ControlOptions control_;
    std::unique_ptr<Log> log_;
    std::unique_ptr<Coordinator> coordinator_;
    const CoordinatorView* view_ = nullptr;  // of coordinator_
};

}  // namespace foreshard
