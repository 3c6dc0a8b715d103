#pragma once
// JobSet follows the leader's catalog on one machine, and connects the machine's JobMachines to the
// cluster. While the machine leads, the set commits the catalog's versions and has every job
// coordinated. Lives on the machine's strand.
#include "engine/cluster/jobs/job_catalog.h"
#include "engine/cluster/jobs/job_machine.h"

namespace foreshard {

class JobSet {
public:
    struct Options {
        std::string self;
        LogSink log;
        // A newer version. The host then adds and removes jobs.
        std::function<void(SharedJobCatalog)> onCatalog;
        // The state of the jobs, every second and in reply to CatalogOrder::listing.
        std::function<void(std::uint64_t listing, std::vector<CatalogEntry>)> onListing;
        // For the coordinator of the object's job. May be empty.
        std::function<std::vector<MakeCoordinatorService>(const CatalogObject&)> servicesOf = {};
        // For clients. May be empty.
        std::function<JobVersions(const JobCatalog&, const CatalogObject&)> versionsOf = {};
        // Updates what follows from the settings of the object's job. May be empty.
        std::function<void(CatalogObject&)> describe = {};
    };

    explicit JobSet(Options options) : options_(std::move(options)) {}

    void addTo(PartitionMachine::Options& machine);
    // `machine` was made from those options, and is destroyed before this object. Remove all jobs
    // before that.
    void start(PartitionMachine& machine);

    // `workers` outlives the job.
    JobMachine& add(const CatalogJob& job, PartitionWorkers& workers, LogSink log);
    void remove(std::uint64_t id);
    // To the leader, which may never receive it.
    void order(CatalogOrder order);
    // As JobChanger::ask(). Only the leader answers.
    void askJob(const std::string& key, const RosterAsked& asked,
                const std::function<void(RosterAnswered)>& answer);
    bool leads() const { return leader_ != nullptr; }
    // `diagnose` is given a job's name, and completes the status that clients receive.
    void showDiagnoses(std::function<Diagnosis(const std::string&)> diagnose);
    // One for each job, if this machine leads. They lack the catalog and the diagnosis, and have
    // only a name and a time while the job's coordinator has no status.
    std::vector<ClusterSnapshot> statuses();

private:
    class Leader;

    void tick();
    const Machine* senderOf(const ServicePeer& from);
    void takeNews(const ServicePeer& from, const SharedBytes& bytes);
    void takeTraffic(const ServicePeer& from, const SharedBytes& bytes);
    void adopt(BytesView encoded);
    Result<bool> divert(const std::string& client, const Command& command);
    bool drain(const Machine& machine);

    Options options_;
    std::function<Diagnosis(const std::string&)> diagnose_;
    PartitionMachine* machine_ = nullptr;
    Leader* leader_ = nullptr;
    SharedJobCatalog catalog_;                                   // null until a leader has answered
    std::map<std::uint64_t, std::unique_ptr<JobMachine>> jobs_;  // by id
    std::vector<std::shared_ptr<void>> listeners_;
    Lifetime lifetime_;
};

}  // namespace foreshard
