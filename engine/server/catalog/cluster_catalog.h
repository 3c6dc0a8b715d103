#pragma once
// ClusterCatalog is a machine's access to the catalog of its cluster, and to the rows of the
// catalog's tables and views. All connections share it. Any thread may call; a call that takes
// `mayWait` blocks.
#include "engine/cluster/jobs/catalog_messages.h"
#include "engine/server/catalog/job_definition.h"
#include "engine/server/catalog/job_views.h"
#include "engine/server/pgwire/change_session.h"
#include "engine/server/tables/pushed_table.h"

namespace foreshard::catalog {

class ClusterCatalog final : public pg::CatalogAccess {
public:
    // Only `prepare` and `retune` may block.
    struct Host {
        std::function<void(CatalogOrder)> order;
        std::function<void(std::uint64_t job, std::uint32_t partition, SharedBytes)> askJob;
        // Checks the job and its servers, and fills in its settings. Returns warnings.
        std::function<Result<std::vector<std::string>>(const JobDefinition&, CatalogJob&)> prepare;
        // Gives a running job the tuningFlags() of the definition.
        std::function<Status(const JobDefinition&, CatalogJob&)> retune;
        std::uint64_t viewBytesMax = 0;
        std::string machineFolder;
        bool refusesChanges = false;  // of the catalog, because of --no-deploy or its roles
    };

    ClusterCatalog(Host host, Roster roster) : host_(std::move(host)), roster_(std::move(roster)) {}

    // From the machine. These never block.
    void showRoster(const Roster& roster);
    void showCatalog(SharedJobCatalog catalog);
    void showJobs(std::uint64_t listing, std::vector<CatalogEntry> jobs);
    void receive(std::uint64_t job, std::uint32_t partition, const SharedBytes& message);

    std::unique_ptr<pg::ChangeSession> openSession(ViewStore& deployed, pg::QueryMemory& memory,
                                                   const std::string& operatorName) override;

    const Host& host() const { return host_; }
    bool hasDeployedJob();
    Result<SharedJobCatalog> current(const MayWait& mayWait);
    // Applies the edit to the newest version, again if another one is committed first. After an
    // unknownOutcome(), the edit may still be committed.
    Status commit(const CatalogEdit& edit, const std::string& actor, const MayWait& mayWait);
    // As the leader sees them after the call.
    Result<std::vector<CatalogEntry>> jobs(const MayWait& mayWait);
    // As last heard; empty if the job is unknown.
    CatalogEntry lastStateOf(std::uint64_t job);

    Result<std::shared_ptr<TableStreams>> streams();
    Result<std::shared_ptr<CommitLog>> commitLog();
    // For what the machines of the previous release cannot read. `task` begins the error.
    Status awaitCurrentFormat(const std::string& task, const MayWait& mayWait);
    // REQUIRES: the table has a stream, which need not exist yet.
    Result<std::shared_ptr<PushedTable>> tableOf(const CatalogObject& table);
    // Null if the job is not in the current version.
    std::shared_ptr<JobViews> viewsOf(const CatalogJob& job);

private:
    using Lock = std::unique_lock<std::mutex>;

    const Host host_;
    std::mutex mutex_;  // guards the rest
    std::condition_variable changed_;
    Roster roster_;
    SharedJobCatalog catalog_;  // null until a leader has answered
    std::uint64_t listingsAsked_ = 0;
    std::uint64_t listing_ = 0;  // of jobs_
    std::vector<CatalogEntry> jobs_;
    std::shared_ptr<TableStreams> streams_;
    std::shared_ptr<CommitLog> commitLog_;                          // of streams_
    std::map<std::uint64_t, std::shared_ptr<PushedTable>> tables_;  // by stream
    std::map<std::uint64_t, std::shared_ptr<JobViews>> views_;      // by job
};

}  // namespace foreshard::catalog
