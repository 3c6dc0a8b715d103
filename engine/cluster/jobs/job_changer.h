#pragma once
// JobChanger commits the changes of the catalog's jobs for one term: new settings, the steps to
// another generation, and the jobs that reprocess (docs/internals/generations.md). The rules are
// those of the membership list. Lives on the machine's strand.
#include "engine/cluster/jobs/catalog_keeper.h"
#include "engine/cluster/partition/coordinator/coordinator_service.h"

namespace foreshard {

// Until the cluster writes this format, a job of the catalog has one generation.
inline constexpr std::uint32_t kFirstFormatWithJobChanges = 6;

class JobChanger {
public:
    struct Host {
        const SharedJobCatalog& catalog;               // the keeper's version
        std::function<void()> committed;               // updates `catalog`
        std::function<void(CatalogObject&)> describe;  // see JobSet::Options
    };

    // Borrows `port` and `keeper`.
    JobChanger(const CoordinatorPort& port, CatalogKeeper& keeper, Host host)
        : port_(port), keeper_(keeper), host_(std::move(host))
    {
    }

    // As RosterKeeper::ask(). Does not answer during another commit; the request is repeated.
    void ask(const std::string& key, const RosterAsked& asked,
             const std::function<void(RosterAnswered)>& answer);
    // An AdvanceJob for the job's coordinator.
    void advance(std::uint64_t job, const GenerationAsked& step, const std::function<void()>& done);
    // For the client of a change of generation, which repeats its command until it is accepted.
    Status manageReprocessing(const std::string& client, const Command& command);
    void endAbandonedReprocessing();

private:
    // The roster of the job whose next generation that is.
    std::optional<Roster> preparerOf(std::uint64_t generation) const;
    void store(JobCatalog& catalog, const Roster& changed) const;
    Status commit(const CatalogEdit& edit, std::function<void()> done = {});

    const CoordinatorPort& port_;
    CatalogKeeper& keeper_;
    Host host_;
};

// Refuses a command that the object's job cannot carry out.
Status checkJobTakes(const JobCatalog& catalog, const CatalogObject& object, const Command& command,
                     const Roster& cluster);

}  // namespace foreshard
