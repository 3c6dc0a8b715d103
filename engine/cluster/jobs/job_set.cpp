#include "engine/cluster/jobs/job_set.h"

#include "engine/cluster/jobs/catalog_keeper.h"
#include "engine/cluster/jobs/job_changer.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/common/base/error_catalog.h"
#include "engine/common/model/peer_key.h"
#include "engine/common/model/plain_text.h"
#include "engine/control/view/command_reply.h"

#include <algorithm>

namespace foreshard {
namespace {

// The fields of an entry are fixed, so its newer ones follow the news, as lists. The previous
// release ignores those, and does not send them.
struct NewsWithErrors {
    CatalogNews news = {};
    std::vector<std::uint64_t> inError = {};   // generations
    std::vector<std::uint64_t> lateRows = {};  // of each entry
};
auto fieldsOf(NewsWithErrors& v) { return std::tie(v.news, v.inError, v.lateRows); }

Bytes encodeCatalogNews(CatalogNews news)
{
    NewsWithErrors all{std::move(news)};
    for (const CatalogEntry& job : all.news.jobs) {
        if (job.isInError) all.inError.push_back(job.generation);
        all.lateRows.push_back(job.lateRows);
    }
    return encodeFields(std::move(all));
}

Result<CatalogNews> decodeCatalogNews(BytesView bytes)
{
    Result<NewsWithErrors> all = decodeFields<NewsWithErrors>(bytes);
    if (!all.ok()) return decodeFields<CatalogNews>(bytes);
    for (CatalogEntry& job : all->news.jobs)
        job.isInError = std::ranges::contains(all->inError, job.generation);
    for (std::size_t i = 0; i < std::min(all->news.jobs.size(), all->lateRows.size()); ++i)
        all->news.jobs[i].lateRows = all->lateRows[i];
    return std::move(all->news);
}

constexpr Nanos kAskForCatalogEvery = 1s;
constexpr Nanos kAskForFirstCatalogEvery = 200ms;
constexpr Nanos kListJobsEvery = 1s;

// These are the same for all jobs, and the deployed job's coordinator runs them.
bool concernsMachines(const CommandBody& body)
{
    const auto* const drill = std::get_if<DrillCommand>(&body);
    const auto* const manage = std::get_if<ManageJobCommand>(&body);
    return (manage != nullptr && manage->action == JobAction::kRunStatements)
           || (drill != nullptr && drill->kind == DrillKind::kKillLeader)
           || (drill != nullptr && drill->kind == DrillKind::kKillNode && !drill->worker)
           || std::holds_alternative<DrainCommand>(body)
           || std::holds_alternative<CordonCommand>(body)
           || std::holds_alternative<BalanceCommand>(body)
           || std::holds_alternative<AutoscaleCommand>(body)
           || std::holds_alternative<ExpectCommand>(body)
           || std::holds_alternative<SeedLoadCommand>(body)
           || std::holds_alternative<LoadHistoryCommand>(body)
           || std::holds_alternative<TransferLeaderCommand>(body)
           || std::holds_alternative<InviteMachineCommand>(body)
           || std::holds_alternative<RemoveMachineCommand>(body)
           || std::holds_alternative<MachineLogCommand>(body)
           || std::holds_alternative<TestAlertCommand>(body)
           || std::holds_alternative<InvitationCommand>(body);
}

// For the audit log. Has no definition, which may be a secret.
std::vector<std::string> changesBetween(const JobCatalog& before, const JobCatalog& after)
{
    std::vector<std::string> changes;
    for (const CatalogObject& object : before.objects)
        if (after.find(object.id) == nullptr) changes.push_back("drop " + before.titleOf(object));
    for (const CatalogObject& object : after.objects) {
        const CatalogObject* const old = before.find(object.id);
        if (old == nullptr) changes.push_back("create " + after.titleOf(object));
        if (old != nullptr && old->name != object.name)
            changes.push_back("rename " + before.titleOf(*old) + " to \"" + object.name + '"');
        if (old != nullptr && old->options != object.options)
            changes.push_back("change the options of " + after.titleOf(object));
        if (old != nullptr && old->stream != object.stream)
            changes.push_back("truncate " + after.titleOf(object));
    }
    return changes;
}

}  // namespace

class JobSet::Leader final : public CoordinatorService {
public:
    Leader(JobSet& set, CoordinatorPort port) : set_(set), port_(std::move(port))
    {
        set_.leader_ = this;
        auto opened = CatalogKeeper::open(port_.log);
        if (!opened.ok()) {
            set_.options_.log(LogLevel::kWarning, "machine: " + opened.error().message);
            return;
        }
        keeper_ = std::move(*opened);
        set_.adopt(keeper_->encoded());
        changes_.emplace(
            port_, *keeper_,
            JobChanger::Host{set_.catalog_, [this] { announce({}); }, set_.options_.describe});
        listener_ = port_.services.listen(kCatalogOrderService, port_.env.strand,
                                          std::bind_front(&Leader::takeOrder, this));
        coordinate();
    }

    ~Leader() override
    {
        for (const auto& [id, job] : set_.jobs_)
            job->resign();
        set_.leader_ = nullptr;
    }
    Leader(const Leader&) = delete;
    Leader& operator=(const Leader&) = delete;

    void tick() override
    {
        coordinate();
        removeDroppedBlobs();
        if (changes_) changes_->endAbandonedReprocessing();
        if (port_.view.now() >= listAt_) list();
    }

    void complete(ClusterSnapshot& status) override { status.catalog = entries_; }

    void coordinate()
    {
        if (!keeper_) return;
        for (const auto& [id, job] : set_.jobs_) {
            const CatalogObject* const owner = set_.catalog_->ownerOfJob(id);
            if (owner == nullptr) {
                job->resign();
                continue;
            }
            job->follow(port_.keeper.roster(), owner->job);
            if (barriers_ == 0 && job->needsCoordinator() && port_.keeper.isReady())
                lead(*job, *owner);
        }
    }

    // A job's next coordinator must see all that the previous one has proposed.
    void awaitProposals()
    {
        ++barriers_;
        port_.log.propose(BlobWritten{kBarrierKey, {}}, 0,
                          lifetime_.guard([this](const auto& /*outcome*/) { --barriers_; }));
    }

    JobChanger& changes() { return changes_.value(); }

    void sendVersions(const std::string& client, const Command& command, JobVersions versions)
    {
        // A definition may name servers and users.
        if (const auto key = provenKey(client); key && key->role != PeerRole::kOperator)
            for (JobVersion& version : versions)
                version.sql.clear();
        CommandReply reply = accepted({}, command, {});
        reply.job = encodeFields(std::move(versions));
        port_.clients.send(client, reply);
    }

    bool hasCatalog() const { return keeper_ != nullptr; }

    std::vector<ClusterSnapshot> statuses()
    {
        std::vector<ClusterSnapshot> all;
        isSampling_ = true;
        for (const CatalogEntry& entry : entries_) {
            const CatalogObject* const owner =
                entry.hasJob() ? set_.catalog_->ownerOfJob(entry.generation) : nullptr;
            // A change reports the problems of its reprocessing job.
            if (owner == nullptr || !owner->job.host.empty()) continue;
            const auto job = set_.jobs_.find(entry.generation);
            std::optional<ClusterSnapshot> known;
            if (job != set_.jobs_.end() && job->second->coordinator() != nullptr)
                known = job->second->coordinator()->snapshot();
            ClusterSnapshot& status =
                known ? all.emplace_back(*std::move(known)) : all.emplace_back();
            status.wallMs = port_.env.strand.wallNow();
            status.jobName = entry.name;
        }
        isSampling_ = false;
        return all;
    }

private:
    void lead(JobMachine& job, const CatalogObject& owner)
    {
        const std::uint64_t id = owner.job.id;
        const bool isDiagnosed = !job.isPinned();
        const auto describe = [this, id, isDiagnosed](ClusterSnapshot& status) {
            status.job.generation = id;
            if (const CatalogObject* const now = set_.catalog_->ownerOfJob(id))
                status.jobName = set_.catalog_->fullName(*now);
            if (isSampling_) return;
            complete(status);
            if (set_.diagnose_ && isDiagnosed) status.diagnosis = set_.diagnose_(status.jobName);
        };
        const auto& servicesOf = set_.options_.servicesOf;
        job.lead(port_, describe,
                 servicesOf ? servicesOf(owner) : std::vector<MakeCoordinatorService>(),
                 std::bind_front(&JobChanger::advance, &changes(), id));
    }

    void list()
    {
        listAt_ = port_.view.now() + kListJobsEvery;
        if (!keeper_) return;
        const JobCatalog& catalog = *set_.catalog_;
        deployed_.reset();
        if (const Roster& roster = port_.keeper.roster();
            !roster.awaitsJob && port_.view.isComplete())
            describePartitions(port_.view.snapshot(),
                               deployed_.emplace(CatalogEntry{"", kDeployedKind}));
        entries_.clear();
        for (const CatalogObject* const object : catalog.listed()) {
            CatalogEntry& entry =
                entries_.emplace_back(CatalogEntry{catalog.fullName(*object), kindText(*object)});
            for (const ObjectId id : object->reads)
                if (const CatalogObject* const read = catalog.find(id))
                    entry.reads.push_back(catalog.fullName(*read));
            entry.generation = object->job.id;
            if (entry.hasJob()) entry.state = nameOf(PartitionState::kStarting);
            if (const auto job = set_.jobs_.find(entry.generation); job != set_.jobs_.end())
                job->second->describe(entry);
        }
    }

    void takeOrder(const ServicePeer& from, const SharedBytes& bytes)
    {
        Result<CatalogOrder> order = decodeFields<CatalogOrder>(bytes);
        const Machine* const sender = set_.senderOf(from);
        if (!order.ok() || sender == nullptr) return;
        CatalogNews news{.listing = order->listing};
        if (order->known <= keeper_->version()) news.catalog = keeper_->encoded();
        if (news.listing != 0) list();
        std::ranges::copy_if(entries_, std::back_inserter(news.jobs), &CatalogEntry::hasJob);
        if (deployed_) news.jobs.push_back(*deployed_);
        if (news.listing != 0 || !news.catalog.empty() || !news.jobs.empty())
            port_.services.send(from, kCatalogService, encodeCatalogNews(std::move(news)));
        if (!order->draft.empty() && sender->is(MachineRole::kControl))
            keeper_->offer(std::move(order->draft),
                           [this, actor = printable(order->actor)] { announce(actor); });
    }

    void announce(const std::string& actor)
    {
        const SharedJobCatalog before = set_.catalog_;
        set_.adopt(keeper_->encoded());
        for (const auto& [id, job] : set_.jobs_)
            if (const CatalogObject* const owner = set_.catalog_->ownerOfJob(id))
                job->follow(port_.keeper.roster(), owner->job);
        for (const std::string& change : changesBetween(*before, *set_.catalog_))
            port_.audit(printable(change), actor);
        list();
        const SharedBytes news = encodeFields(CatalogNews{keeper_->encoded()});
        for (const Machine& machine : port_.keeper.roster().machines)
            port_.services.send({machine.name}, kCatalogService, news);
    }

    void removeDroppedBlobs()
    {
        if (!keeper_ || removing_ > 0 || set_.catalog_->version != keeper_->version()) return;
        std::vector<std::string> dropped;
        for (const auto& [key, value] : port_.log.state().blobs) {
            if (!key.starts_with(kJobBlobPrefix)) continue;
            std::uint64_t id = 0;
            std::from_chars(key.data() + kJobBlobPrefix.size(), key.data() + key.size(), id);
            if (set_.catalog_->ownerOfJob(id) == nullptr) dropped.push_back(key);
        }
        removing_ = dropped.size();
        for (const std::string& key : dropped)
            port_.log.propose(BlobWritten{key, {}}, 0,
                              lifetime_.guard([this](const auto& /*outcome*/) { --removing_; }));
    }

    JobSet& set_;
    CoordinatorPort port_;
    std::unique_ptr<CatalogKeeper> keeper_;  // null: the stored catalog cannot be read
    std::optional<JobChanger> changes_;      // with keeper_
    std::size_t barriers_ = 0;
    std::shared_ptr<void> listener_;
    std::size_t removing_ = 0;  // blobs
    std::vector<CatalogEntry> entries_;
    std::optional<CatalogEntry> deployed_;
    Nanos listAt_{0};
    bool isSampling_ = false;  // a copy of the catalog for each job would take quadratic time
    Lifetime lifetime_;
};

void JobSet::addTo(PartitionMachine::Options& machine)
{
    machine.services.emplace_back(
        [this](const CoordinatorPort& port) { return std::make_unique<Leader>(*this, port); });
    machine.divert = std::bind_front(&JobSet::divert, this);
    machine.drainOtherJobs = std::bind_front(&JobSet::drain, this);
    machine.askJob = [this](const std::string& from, const std::string& key,
                            const RosterAsked& asked) {
        askJob(key, asked, std::bind_front(&MachineDoor::answer, &machine_->door(), from));
    };
}

void JobSet::start(PartitionMachine& machine)
{
    machine_ = &machine;
    Strand& strand = machine.env().strand;
    listeners_ = {machine.services().listen(kCatalogService, strand,
                                            std::bind_front(&JobSet::takeNews, this)),
                  machine.services().listen(kJobTrafficService, strand,
                                            std::bind_front(&JobSet::takeTraffic, this))};
    tick();
}

JobMachine& JobSet::add(const CatalogJob& job, PartitionWorkers& workers, LogSink log)
{
    auto& added = jobs_[job.id] =
        std::make_unique<JobMachine>(*machine_, options_.self, job, workers, std::move(log));
    machine_->env().strand.post(lifetime_.guard([this] {
        if (leader_ != nullptr) leader_->coordinate();
    }));
    return *added;
}

void JobSet::askJob(const std::string& key, const RosterAsked& asked,
                    const std::function<void(RosterAnswered)>& answer)
{
    if (leader_ != nullptr && leader_->hasCatalog()) leader_->changes().ask(key, asked, answer);
}

void JobSet::showDiagnoses(std::function<Diagnosis(const std::string&)> diagnose)
{
    diagnose_ = std::move(diagnose);
}

std::vector<ClusterSnapshot> JobSet::statuses()
{
    return leader_ != nullptr ? leader_->statuses() : std::vector<ClusterSnapshot>();
}

void JobSet::remove(std::uint64_t id)
{
    jobs_.erase(id);
    if (leader_ != nullptr && leader_->hasCatalog() && catalog_->ownerOfJob(id) != nullptr)
        leader_->awaitProposals();
}

void JobSet::order(CatalogOrder order)
{
    order.known = catalog_ ? catalog_->version + 1 : 0;
    machine_->services().send({}, kCatalogOrderService, encodeFields(std::move(order)));
}

void JobSet::tick()
{
    machine_->env().strand.postAfter(catalog_ ? kAskForCatalogEvery : kAskForFirstCatalogEvery,
                                     lifetime_.guard([this] { tick(); }));
    order({});
    if (jobs_.empty()) return;
    const Slowdown slowdown = machine_->door().slowdowns().of(options_.self);
    for (const auto& [id, job] : jobs_)
        job->agent().setSlowdown(slowdown);
}

const Machine* JobSet::senderOf(const ServicePeer& from)
{
    return from.partition == kNoPartition ? machineNamed(machine_->door().roster(), from.machine)
                                          : nullptr;
}

void JobSet::takeNews(const ServicePeer& from, const SharedBytes& bytes)
{
    Result<CatalogNews> news = decodeCatalogNews(bytes);
    const Machine* const sender = senderOf(from);
    if (!news.ok() || sender == nullptr || !sender->is(MachineRole::kControl)) return;
    if (!news->catalog.empty()) adopt(news->catalog);
    if (news->listing != 0 || !news->jobs.empty())
        options_.onListing(news->listing, std::move(news->jobs));
}

void JobSet::takeTraffic(const ServicePeer& from, const SharedBytes& bytes)
{
    Result<JobTraffic> traffic = decodeFields<JobTraffic>(bytes);
    const Machine* const sender = senderOf(from);
    if (!traffic.ok() || sender == nullptr) return;
    if (const auto job = jobs_.find(traffic->job); job != jobs_.end())
        job->second->receive(*sender, std::move(*traffic));
}

void JobSet::adopt(BytesView encoded)
{
    Result<JobCatalog> catalog = decodeCatalog(encoded);
    if (!catalog.ok() || (catalog_ && catalog->version <= catalog_->version)) return;
    catalog_ = std::make_shared<const JobCatalog>(std::move(*catalog));
    options_.onCatalog(catalog_);
}

Result<bool> JobSet::divert(const std::string& client, const Command& command)
{
    const CommandBody& body = command.body;
    if (command.job.empty() || concernsMachines(body)) {
        if (!std::holds_alternative<DrainCommand>(body)
            && !std::holds_alternative<CordonCommand>(body))
            return false;
        for (const auto& [id, job] : jobs_)
            if (job->coordinator() != nullptr && !job->isPinned())
                job->coordinator()->repeat(command);
        return false;
    }
    if (leader_ == nullptr || !leader_->hasCatalog()) return errorOf(ErrorReason::kLeaderStarting);
    if (command.job == kReprocessingJob && std::holds_alternative<ManageJobCommand>(body)) {
        FS_TRY_STATUS(leader_->changes().manageReprocessing(client, command));
        return true;
    }
    const CatalogObject* const object = catalog_->ownerOfJobNamed(command.job);
    if (object == nullptr && command.job.starts_with('#'))
        return Error{Errc::kStale, "the job has been dropped"};
    if (object == nullptr) return noSuchJob(command.job);
    FS_TRY_STATUS(checkJobTakes(*catalog_, *object, command, machine_->door().roster()));
    if (std::holds_alternative<JobVersionsCommand>(body) && object->kind != ObjectKind::kJob
        && options_.versionsOf) {
        leader_->sendVersions(client, command, options_.versionsOf(*catalog_, *object));
        return true;
    }
    const auto job = jobs_.find(object->job.id);
    if (job == jobs_.end() || job->second->coordinator() == nullptr) {
        if (std::holds_alternative<StatusCommand>(body)) return true;  // clients ask again
        return Error{Errc::kBusy, "the job is still starting: try again in a moment"};
    }
    FS_TRY_STATUS(job->second->coordinator()->dispatch(client, command));
    return true;
}

bool JobSet::drain(const Machine& machine)
{
    bool areDrained = true;
    for (const auto& [id, job] : jobs_)
        if (job->coordinator() != nullptr && !job->isPinned()
            && !job->coordinator()->drain(machine))
            areDrained = false;
    return areDrained;
}

}  // namespace foreshard
