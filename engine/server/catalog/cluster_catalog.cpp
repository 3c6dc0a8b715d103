#include "engine/server/catalog/cluster_catalog.h"

#include "engine/common/env/real/system_random.h"
#include "engine/server/catalog/catalog_session.h"
#include "engine/server/tables/stream_files.h"
#include "engine/server/tables/table_commit.h"

namespace foreshard::catalog {
namespace {

constexpr Nanos kAskLeaderAgainAfter = 250ms;
constexpr char kAwaitingLeader[] = "wait for the cluster's leader";

}  // namespace

void ClusterCatalog::showRoster(const Roster& roster)
{
    const Lock lock(mutex_);
    if (roster.replica != roster_.replica) {
        streams_.reset();
        tables_.clear();
    }
    roster_ = roster;
    changed_.notify_all();
}

void ClusterCatalog::showCatalog(SharedJobCatalog catalog)
{
    const Lock lock(mutex_);
    const SharedJobCatalog before = std::exchange(catalog_, std::move(catalog));
    std::erase_if(views_, [this](const auto& one) { return !catalog_->ownerOfJob(one.first); });
    for (const auto& [id, views] : views_)
        if (const CatalogJob& job = catalog_->ownerOfJob(id)->job;
            job.generation() != before->ownerOfJob(id)->job.generation())
            views->replaceJob(job.partitions);
    std::erase_if(tables_, [this](const auto& one) {
        return std::ranges::count(catalog_->objects, one.first, &CatalogObject::stream) == 0;
    });
    changed_.notify_all();
}

void ClusterCatalog::showJobs(std::uint64_t listing, std::vector<CatalogEntry> jobs)
{
    const Lock lock(mutex_);
    if (listing <= listingsAsked_) listing_ = std::max(listing_, listing);
    jobs_ = std::move(jobs);
    changed_.notify_all();
}

void ClusterCatalog::receive(std::uint64_t job, std::uint32_t partition, const SharedBytes& message)
{
    const Lock lock(mutex_);
    if (const auto found = views_.find(job); found != views_.end())
        found->second->replicas().receive(partition, message);
}

std::unique_ptr<pg::ChangeSession> ClusterCatalog::openSession(ViewStore& deployed,
                                                               pg::QueryMemory& memory,
                                                               const std::string& operatorName)
{
    return makeCatalogSession(*this, deployed, memory, operatorName);
}

bool ClusterCatalog::hasDeployedJob()
{
    const Lock lock(mutex_);
    return !roster_.awaitsJob;
}

Result<SharedJobCatalog> ClusterCatalog::current(const MayWait& mayWait)
{
    Lock lock(mutex_);
    while (!catalog_) {
        FS_TRY_STATUS(mayWait().during(kAwaitingLeader));
        changed_.wait_for(lock, kAskLeaderAgainAfter);
    }
    return catalog_;
}

Status ClusterCatalog::commit(const CatalogEdit& edit, const std::string& actor,
                              const MayWait& mayWait)
{
    const std::uint64_t change = SystemRandom().next();
    while (true) {
        FS_TRY(const SharedJobCatalog base, current(mayWait));
        FS_TRY(Bytes encoded, draftOfChange(*base, change, edit));
        if (encoded.empty()) return {};
        host_.order({.draft = std::move(encoded), .actor = actor});
        Lock lock(mutex_);
        if (changed_.wait_for(lock, kAskLeaderAgainAfter, [&] { return catalog_ != base; }))
            continue;
        if (const Status waited = mayWait(); !waited.ok())
            return unknownOutcome(waited.error().during("no leader has confirmed the change"));
    }
}

Result<std::vector<CatalogEntry>> ClusterCatalog::jobs(const MayWait& mayWait)
{
    Lock lock(mutex_);
    const std::uint64_t wanted = ++listingsAsked_;
    while (listing_ < wanted) {
        FS_TRY_STATUS(mayWait().during(kAwaitingLeader));
        host_.order({.listing = wanted});
        changed_.wait_for(lock, kAskLeaderAgainAfter);
    }
    return jobs_;
}

CatalogEntry ClusterCatalog::lastStateOf(std::uint64_t job)
{
    const Lock lock(mutex_);
    const auto found = std::ranges::find(jobs_, job, &CatalogEntry::generation);
    return found == jobs_.end() ? CatalogEntry() : *found;
}

Result<std::shared_ptr<TableStreams>> ClusterCatalog::streams()
{
    const Lock lock(mutex_);
    if (!streams_) {
        FS_TRY(streams_,
               TableStreams::open(roster_.replica, privateBrokerStore(host_.machineFolder)));
        commitLog_ = std::make_shared<CommitLog>(streams_->commitStream());
    }
    return streams_;
}

Result<std::shared_ptr<CommitLog>> ClusterCatalog::commitLog()
{
    FS_TRY_STATUS(streams());
    const Lock lock(mutex_);
    return commitLog_;
}

Status ClusterCatalog::awaitCurrentFormat(const std::string& task, const MayWait& mayWait)
{
    Lock lock(mutex_);
    while (roster_.dataFormat < kDataFormat) {
        if (const Status waited = mayWait(); !waited.ok())
            return waited.error()
                .during(task + " until the cluster has switched its data format")
                .withAdvice("upgrade all of its machines");
        changed_.wait_for(lock, kAskLeaderAgainAfter);
    }
    return {};
}

Result<std::shared_ptr<PushedTable>> ClusterCatalog::tableOf(const CatalogObject& table)
{
    FS_TRY(const std::shared_ptr<TableStreams> all, streams());
    const Lock lock(mutex_);
    std::shared_ptr<PushedTable>& open = tables_[table.stream];
    if (!open)
        open =
            std::make_shared<PushedTable>(table.stream, shapeOf(table), all->streamOf(table.stream),
                                          commitLog_, host_.viewBytesMax);
    return open;
}

std::shared_ptr<JobViews> ClusterCatalog::viewsOf(const CatalogJob& job)
{
    const Lock lock(mutex_);
    const CatalogObject* const owner = catalog_ ? catalog_->ownerOfJob(job.id) : nullptr;
    if (owner == nullptr) return nullptr;
    std::shared_ptr<JobViews>& open = views_[job.id];
    if (!open)
        open = std::make_shared<JobViews>(ViewReplicas::Options{
            owner->job.partitions, host_.viewBytesMax, std::bind_front(host_.askJob, job.id)});
    return open;
}

}  // namespace foreshard::catalog
