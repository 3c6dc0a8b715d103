#pragma once
// HostedJobs runs the jobs of the catalog on one machine. Each job has a folder, worker processes
// and repairs of its own, so that one starts, fails or stops while the others keep running. Call it
// on the machine's strand. Lives as long as the process.
#include "engine/cluster/history/cluster_recorder.h"
#include "engine/cluster/jobs/job_set.h"
#include "engine/server/catalog/cluster_catalog.h"
#include "engine/server/deploy/task_runner.h"
#include "engine/server/forecast/machine_forecasts.h"
#include "engine/server/partition/folder_cleaner.h"
#include "engine/server/partition/repairs.h"
#include "engine/server/partition/worker/worker_processes.h"

namespace foreshard {

class HostedJobs {
public:
    // The references outlive this object.
    HostedJobs(const MachineOptions& options, const Membership& here, const Env& env,
               RosterFollower& follower, MachineForecasts& forecasts);

    void addTo(PartitionMachine::Options& machine);
    void start(PartitionMachine& machine);
    // Any thread may call these two.
    void follow(const Roster& roster);
    catalog::ClusterCatalog& catalog() { return catalog_; }

    JobSet& jobSet() { return set_; }
    bool isIdle() const;
    // As those of Agent, for all jobs. `deployed` is drained at the same time.
    void drainWith(Agent& deployed, const std::function<void(bool)>& done);
    void shutDown(const Strand::Task& done);

private:
    struct Job {
        Job(MachineOptions own, Strand& strand) : options(std::move(own)), workers(options, strand)
        {
        }

        MachineOptions options;
        WorkerProcesses workers;
        JobMachine* machine = nullptr;  // null until the folder exists
        std::unique_ptr<Repairs> repairs;
        std::unique_ptr<FolderCleaner> cleaner;
        std::shared_ptr<void> lock;  // of the reprocessing job's folder
        std::vector<std::shared_ptr<void>> listeners;
        CatalogJob stored;  // in its folder
        bool isStopping = false;
    };

    catalog::ClusterCatalog::Host hostOfCatalog();
    std::vector<MakeCoordinatorService> servicesOf(const CatalogObject& object);
    MachineOptions optionsOf(const CatalogObject& object) const;
    // Any thread. Drops the message if the job does not run here.
    void send(std::uint64_t id, const char* service, ServicePeer to, SharedBytes message);
    void takeCatalog(SharedJobCatalog catalog);
    void tick();
    void reconcile();
    std::vector<Job*> runningJobs();
    void removeUnusedFolders();
    void followSettings(Job& job, const CatalogJob& wanted);
    void run(Job& job, const CatalogJob& settings, const Roster& roster);
    void stop(std::uint64_t id, Job& job);
    // These block: the last on cleaner_, and the others on files_.
    Result<Roster> claimFolder(Job& job, const CatalogJob& settings) const;
    Result<Roster> writeFolder(const MachineFolder& folder, const CatalogJob& job) const;
    Result<Roster> prepareFolder(const MachineOptions& own, const CatalogJob& job) const;
    void deleteStorage(const DroppedStorage& storage);

    const MachineOptions& options_;
    const Machine self_;
    Env env_;
    RosterFollower& follower_;
    MachineForecasts& forecasts_;
    std::atomic<std::uint64_t> rosterVersion_;
    SharedJobCatalog current_;
    std::map<std::uint64_t, std::unique_ptr<Job>> jobs_;  // by id
    // When to delete each of JobCatalog::dropped, by its stream and id.
    std::map<std::pair<std::uint64_t, std::uint64_t>, Instant> deletions_;
    std::map<std::uint64_t, std::shared_ptr<RecorderBooks>> books_;  // by id, while it leads
    bool isStopping_ = false;
    JobSet set_;
    catalog::ClusterCatalog catalog_;
    TaskRunner tasks_;
    std::shared_ptr<void> taskListener_;  // of the deployed job
    StrandThread files_{"fs-job-files"};
    StrandThread cleaner_{"fs-job-cleaner"};
};

}  // namespace foreshard
