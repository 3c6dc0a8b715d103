#include "engine/server/partition/hosted_jobs.h"

#include "engine/cluster/membership/generation_change.h"
#include "engine/cluster/partition/savepoint/generation_coordinator.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/common/model/plain_text.h"
#include "engine/job/migration/migration.h"
#include "engine/server/catalog/definitions.h"
#include "engine/server/deploy/job_manager.h"
#include "engine/server/partition/catalog_jobs.h"
#include "engine/server/partition/partition_options.h"
#include "engine/server/partition/predecessor.h"
#include "engine/server/partition/statement_service.h"
#include "engine/server/pgwire/server.h"

#include <charconv>

namespace foreshard {
namespace {

constexpr Nanos kReconcileJobsEvery = 1s;
constexpr Nanos kWriteFolderAgainAfter = 5s;
// A replaced generation has stopped, so its workers have nothing to save.
constexpr Nanos kReplacedJobGrace = 200ms;
// Every machine that hears the leader has stopped its workers by then.
constexpr Nanos kDroppedStorageKept = 5s;
constexpr Nanos kDeleteStorageAgainAfter = 30s;

std::pair<std::uint64_t, std::uint64_t> idOfStorage(const DroppedStorage& storage)
{
    return {storage.stream, storage.job.id};
}

// Calls `done` once each copy of the result has been called.
std::function<void(bool)> afterAll(std::size_t count, const std::function<void(bool)>& done)
{
    const auto state = std::make_shared<std::pair<std::size_t, bool>>(count, true);
    return [state, done](bool succeeded) {
        state->second = state->second && succeeded;
        if (--state->first == 0) done(state->second);
    };
}

}  // namespace

HostedJobs::HostedJobs(const MachineOptions& options, const Membership& here, const Env& env,
                       RosterFollower& follower, MachineForecasts& forecasts)
    : options_(options),
      self_(here.self),
      env_(env),
      follower_(follower),
      forecasts_(forecasts),
      rosterVersion_(here.roster.version),
      set_({here.self.name, options.log, std::bind_front(&HostedJobs::takeCatalog, this),
            std::bind_front(&catalog::ClusterCatalog::showJobs, &catalog_),
            std::bind_front(&HostedJobs::servicesOf, this), catalog::shownVersionsOf,
            std::bind_front(describeCatalogJob, std::cref(options))}),
      catalog_(hostOfCatalog(), here.roster),
      tasks_(!options.refusesTasks)
{
    env_.strand.post([this] { tick(); });
}

void HostedJobs::addTo(PartitionMachine::Options& machine)
{
    set_.addTo(machine);
    if (options_.pgServer != nullptr)
        machine.services.emplace_back(
            std::bind_front(makeStatementService, std::ref(*options_.pgServer)));
}

void HostedJobs::start(PartitionMachine& machine)
{
    set_.start(machine);
    const TaskRunner::Reply reply = [&machine](ServicePeer to, SharedBytes report) {
        machine.services().send(std::move(to), kJobReportService, std::move(report));
    };
    taskListener_ = machine.services().listen(
        kJobOrderService, env_.strand,
        std::bind_front(&TaskRunner::take, &tasks_, options_.folder, reply));
}

std::vector<MakeCoordinatorService> HostedJobs::servicesOf(const CatalogObject& object)
{
    if (!object.job.host.empty()) return {};
    std::vector<MakeCoordinatorService> services{forecasts_.jobService()};
    services.emplace_back(
        [](const CoordinatorPort& port) { return std::make_unique<GenerationCoordinator>(port); });
    const JobVersion first = object.versions.empty() ? JobVersion{1} : object.versions.back();
    services.emplace_back(std::bind_front(makeCatalogJobManager, first));
    std::shared_ptr<RecorderBooks>& books = books_[object.job.id];
    if (!books) books = std::make_shared<RecorderBooks>();
    services.emplace_back(std::bind_front(makeJobRecorder, books));
    return services;
}

catalog::ClusterCatalog::Host HostedJobs::hostOfCatalog()
{
    catalog::ClusterCatalog::Host host;
    host.order = [this](CatalogOrder order) {
        env_.strand.post([this, order = std::move(order)] { set_.order(order); });
    };
    host.askJob = [this](std::uint64_t id, std::uint32_t partition, SharedBytes message) {
        send(id, kViewService, {{}, partition}, std::move(message));
    };
    host.prepare = std::bind_front(prepareCatalogJob, std::cref(options_));
    host.retune = std::bind_front(retuneCatalogJob, std::cref(options_));
    if (options_.pgServer != nullptr) host.viewBytesMax = options_.pgServer->viewBytesMax();
    host.refusesChanges = options_.refusesTasks || !self_.is(MachineRole::kControl);
    host.machineFolder = options_.folder.path;
    return host;
}

void HostedJobs::send(std::uint64_t id, const char* service, ServicePeer to, SharedBytes message)
{
    env_.strand.post([=, this, to = std::move(to), message = std::move(message)] {
        const auto job = jobs_.find(id);
        if (job != jobs_.end() && job->second->machine != nullptr)
            job->second->machine->router().services().send(to, service, message);
    });
}

MachineOptions HostedJobs::optionsOf(const CatalogObject& object) const
{
    MachineOptions own = options_;
    own.folder = {jobFolderIn(options_.folder.path, object.job), options_.folder.path};
    if (object.job.host == self_.name) {
        const CatalogObject* const parent = current_->ownerOfJob(object.job.parent);
        const DataDirectory home =
            parent != nullptr ? optionsOf(*parent).folder.path : options_.folder.path;
        own.folder.path = home.at(kNextGenerationFolder);
    }
    own.job = printable(current_->fullName(object));
    own.log = [log = options_.log, prefix = "job " + own.job + ": "](LogLevel level, LogLine line) {
        log(level, {line.topic, prefix + std::string(line.text)});
    };
    return own;
}

void HostedJobs::follow(const Roster& roster)
{
    if (rosterVersion_.exchange(roster.version) == roster.version) return;
    catalog_.showRoster(roster);
    env_.strand.post([this] {
        for (const auto& [id, job] : jobs_)
            if (const CatalogObject* const object = current_->ownerOfJob(id);
                object != nullptr && object->job.host != self_.name)
                files_.post([this, folder = job->options.folder, settings = job->stored] {
                    static_cast<void>(writeFolder(folder, settings));
                });
    });
}

void HostedJobs::takeCatalog(SharedJobCatalog catalog)
{
    current_ = std::move(catalog);
    catalog_.showCatalog(current_);
    // The leader may be telling of its catalog while it iterates over the jobs.
    env_.strand.post([this] {
        reconcile();
        removeUnusedFolders();
    });
}

void HostedJobs::tick()
{
    env_.strand.postAfter(kReconcileJobsEvery, [this] { tick(); });
    std::erase_if(books_, [this](const auto& one) {
        return !set_.leads() || current_->ownerOfJob(one.first) == nullptr;
    });
    if (!current_ || !set_.leads()) return deletions_.clear();
    std::map<std::pair<std::uint64_t, std::uint64_t>, Instant> next;
    const Instant now = env_.strand.now();
    for (const DroppedStorage& storage : current_->dropped) {
        const auto known = deletions_.find(idOfStorage(storage));
        Instant& due = next[idOfStorage(storage)] =
            known != deletions_.end() ? known->second : now + kDroppedStorageKept;
        if (due > now) continue;
        due = now + kDeleteStorageAgainAfter;
        cleaner_.post([this, storage] { deleteStorage(storage); });
    }
    deletions_ = std::move(next);
}

void HostedJobs::reconcile()
{
    if (isStopping_) return;
    // A job with another generation starts again once its workers have exited.
    for (const auto& [id, job] : jobs_) {
        const CatalogObject* const owner = current_->ownerOfJob(id);
        if (job->machine != nullptr
            && (owner == nullptr || owner->job.generation() != job->stored.generation()))
            stop(id, *job);
    }
    for (const CatalogObject* const listed : current_->listed()) {
        const CatalogObject& object = *listed;
        const std::uint64_t id = object.job.id;
        if (id == 0) continue;
        const auto [entry, isNew] = jobs_.try_emplace(id);
        if (!isNew) {
            entry->second->options.job = printable(current_->fullName(object));
            followSettings(*entry->second, object.job);
            continue;
        }
        Job* const job =
            (entry->second = std::make_unique<Job>(optionsOf(object), env_.strand)).get();
        job->stored = object.job;
        files_.post([this, job, settings = object.job] {
            const Result<Roster> roster = settings.host == self_.name
                                              ? claimFolder(*job, settings)
                                              : prepareFolder(job->options, settings);
            if (roster.ok()) return env_.strand.post([=, this] { run(*job, settings, *roster); });
            job->options.log(LogLevel::kWarning,
                             "cannot start on this machine: " + roster.error().message);
            env_.strand.postAfter(kWriteFolderAgainAfter, [this, settings] {
                jobs_.erase(settings.id);
                reconcile();
            });
        });
    }
}

// Workers read their settings from the job's folder when they start.
void HostedJobs::followSettings(Job& job, const CatalogJob& wanted)
{
    if (job.machine == nullptr || job.isStopping) return;
    const bool restarts = job.stored.settings != wanted.settings;
    if (!restarts && job.stored.changes.revision == wanted.changes.revision) return;
    job.stored = wanted;
    files_.post([this, folder = job.options.folder, wanted, restarts] {
        const Result<Roster> written = writeFolder(folder, wanted);
        if (!written.ok()) return follower_.fail(written.error());
        env_.strand.post([this, id = wanted.id, restarts] {
            const auto found = jobs_.find(id);
            if (restarts && found != jobs_.end() && found->second->machine != nullptr)
                found->second->machine->agent().restartWorkers();
        });
    });
}

void HostedJobs::run(Job& job, const CatalogJob& settings, const Roster& roster)
{
    if (isStopping_) return;
    JobMachine& machine = set_.add(settings, job.workers, job.options.log);
    job.machine = &machine;
    job.repairs =
        std::make_unique<Repairs>(Env{machine.strand(), env_.disk, env_.network, env_.random},
                                  machine.agent(), job.options, roster);
    job.repairs->driver.start();
    job.workers.reportTo(machine.agent(), std::bind_front(&ServiceRouter::route, &machine.router()),
                         job.repairs->driver);
    const std::uint64_t id = settings.id;
    const auto takeRows = [this, id](const ServicePeer& from, const SharedBytes& reply) {
        catalog_.receive(id, from.partition, reply);
    };
    const auto predict = [this, id](const ServicePeer& from, const SharedBytes& request) {
        forecasts_.ask(id, from, request,
                       std::bind_front(&HostedJobs::send, this, id, kPredictService));
    };
    const auto runTask = std::bind_front(
        &TaskRunner::take, &tasks_, job.options.folder,
        TaskRunner::Reply(std::bind_front(&HostedJobs::send, this, id, kJobReportService)));
    ServiceNetwork& services = machine.router().services();
    if (!machine.isPinned()) {
        job.listeners = {services.listen(kViewService, env_.strand, takeRows),
                         services.listen(kPredictService, env_.strand, predict),
                         services.listen(kJobOrderService, env_.strand, runTask)};
        job.cleaner = std::make_unique<FolderCleaner>(job.options, Membership{roster, self_}, env_,
                                                      job.workers);
    }
    if (const Status started = machine.start(); !started.ok()) follower_.fail(started.error());
    reconcile();
}

void HostedJobs::stop(std::uint64_t id, Job& job)
{
    if (std::exchange(job.isStopping, true)) return;
    const auto remove = [this, id, &job] {
        files_.post([this, id, &job] {
            job.cleaner.reset();
            job.repairs->strand.stop();
            env_.strand.post([this, id, &job] {
                job.repairs.reset();
                job.listeners.clear();
                set_.remove(id);
                jobs_.erase(id);
                reconcile();
                removeUnusedFolders();
            });
        });
    };
    const bool isDropped = current_->ownerOfJob(id) == nullptr;
    job.machine->agent().shutDown(remove, isDropped ? Agent::kStopGrace : kReplacedJobGrace);
}

bool HostedJobs::isIdle() const
{
    return std::ranges::all_of(jobs_, [](const auto& one) { return one.second->workers.isIdle(); });
}

std::vector<HostedJobs::Job*> HostedJobs::runningJobs()
{
    std::vector<Job*> running;
    for (const auto& [id, job] : jobs_)
        if (job->machine != nullptr && !job->isStopping) running.push_back(job.get());
    return running;
}

void HostedJobs::drainWith(Agent& deployed, const std::function<void(bool)>& done)
{
    isStopping_ = true;
    std::vector<Job*> running = runningJobs();
    std::erase_if(running, [](const Job* job) { return job->machine->isPinned(); });
    const auto drained = afterAll(running.size() + 1, done);
    deployed.drain(drained);
    for (Job* const job : running)
        job->machine->agent().drain(drained);
}

void HostedJobs::shutDown(const Strand::Task& done)
{
    isStopping_ = true;
    const std::vector<Job*> running = runningJobs();
    const auto stopped = afterAll(running.size() + 1, [done](bool /*all*/) { done(); });
    for (Job* const job : running)
        job->machine->agent().shutDown([this, job, stopped] {
            job->repairs->driver.flush(
                [this, stopped] { env_.strand.post([stopped] { stopped(true); }); });
        });
    stopped(true);
}

// The client of the change has written the folder, and takes the lock before it reads the job's
// files or deletes them.
Result<Roster> HostedJobs::claimFolder(Job& job, const CatalogJob& settings) const
{
    const MachineFolder& folder = job.options.folder;
    FS_TRY(std::shared_ptr<void> lock, PosixDisk().lock(DataDirectory(folder.path).lock()));
    FS_TRY(Membership next, folder.read());
    if (storageOf(next.roster) != settings.id)
        return Error{Errc::kStale, folder.path + " belongs to another change"};
    job.lock = std::move(lock);
    return std::move(next.roster);
}

Result<Roster> HostedJobs::writeFolder(const MachineFolder& folder, const CatalogJob& job) const
{
    FS_TRY(const Membership here, options_.folder.read());
    Roster roster = rosterOfJob(here.roster, job);
    PosixDisk disk;
    disk.keepPrivate(options_.folder.path);
    FS_TRY_STATUS(disk.createDirectories(generationFolder(folder.path, roster)));
    FS_TRY_STATUS(folder.keep(roster));
    return roster;
}

Result<Roster> HostedJobs::prepareFolder(const MachineOptions& own, const CatalogJob& job) const
{
    FS_TRY(const Membership here, options_.folder.read());
    // A leader that is cut off may tell of an old catalog.
    if (const Result<Membership> stored = own.folder.read();
        stored.ok() && stored->roster.generation != job.generation()
        && stored->roster.version >= rosterOfJob(here.roster, job).version)
        return Error{Errc::kStale, "the leader names an earlier generation of the job"};
    FS_TRY(Roster roster, writeFolder(own.folder, job));
    PosixDisk disk;
    FS_TRY_STATUS(prepareGenerationFolder(disk, own, roster));
    return roster;
}

// A leader that is cut off may tell of an old catalog, so the folder of a newer job stays.
void HostedJobs::removeUnusedFolders()
{
    std::set<std::string> used;
    for (const auto& [id, job] : jobs_)
        used.insert(job->options.folder.path);
    for (const CatalogObject& object : current_->objects)
        if (object.job.id != 0) used.insert(optionsOf(object).folder.path);
    if (isStopping_) return;
    files_.post([this, used, version = current_->version] {
        const Result<std::vector<std::string>> names =
            PosixDisk().list(jobsFolderIn(options_.folder.path));
        for (const std::string& name : names.ok() ? *names : std::vector<std::string>()) {
            const std::string path = jobsFolderIn(options_.folder.path) + '/' + name;
            std::uint64_t since = UINT64_MAX;
            std::from_chars(name.data(), name.data() + name.size(), since);
            if (since > version || used.contains(path)) continue;
            if (const Status removed = removeTree(path); !removed.ok())
                options_.log(LogLevel::kWarning, "machine: " + removed.error().message);
        }
    });
}

void HostedJobs::deleteStorage(const DroppedStorage& storage)
{
    const Instant until = cleaner_.now() + kDeleteStorageAgainAfter;
    const MayWait mayWait = [&]() -> Status {
        return cleaner_.now() < until ? Status{} : Error{Errc::kTimeout, "no leader answers"};
    };
    Status status = deleteDroppedStorage(options_, storage);
    if (status.ok())
        status = catalog_.commit(
            [id = idOfStorage(storage)](JobCatalog& catalog) {
                std::erase_if(catalog.dropped,
                              [&id](const auto& one) { return idOfStorage(one) == id; });
                return Status{};
            },
            {}, mayWait);
    if (!status.ok())
        options_.log(LogLevel::kWarning,
                     "machine: the storage of a dropped object is not deleted yet: "
                         + status.error().message);
}

}  // namespace foreshard
