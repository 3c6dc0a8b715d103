#include "engine/cluster/jobs/job_set.h"

#include "engine/cluster/jobs/catalog_keeper.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <set>

namespace foreshard {
namespace {

constexpr Nanos kAskForCatalogEvery = 1s;
constexpr Nanos kAskForFirstCatalogEvery = 200ms;

// A job is in the state of its first partition that does not run.
JobState stateOfJob(std::uint64_t generation, const ClusterSnapshot& status)
{
    JobState job{generation, nameOf(PartitionState::kRunning)};
    std::set<std::string> machines;
    bool runs = true;
    for (const PartitionSnapshot& partition : status.partitions) {
        if (partition.state != PartitionState::kRunning && std::exchange(runs, false))
            job.state = nameOf(partition.state);
        if (!partition.owner.empty() && machines.insert(partition.owner).second)
            job.machines += (job.machines.empty() ? "" : ", ") + partition.owner;
        job.records += partition.recordsApplied;
        job.lagRecords += partition.lagRecords;
        if (job.problem.empty()) job.problem = partition.problem;
    }
    for (const std::string& problem : {status.source.problem, status.sink.problem})
        if (job.problem.empty()) job.problem = problem;
    return job;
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
        listener_ = port_.services.listen(kCatalogOrderService, port_.env.strand,
                                          std::bind_front(&Leader::takeOrder, this));
        coordinate();
    }

    ~Leader() override
    {
        for (const auto& [generation, job] : set_.jobs_)
            job->resign();
        set_.leader_ = nullptr;
    }
    Leader(const Leader&) = delete;
    Leader& operator=(const Leader&) = delete;

    void tick() override
    {
        coordinate();
        removeDroppedBlobs();
    }

    void coordinate()
    {
        if (!keeper_) return;
        for (const auto& [generation, job] : set_.jobs_)
            set_.catalog_->ownerOfJob(generation) != nullptr ? job->lead(port_) : job->resign();
    }

private:
    void takeOrder(const ServicePeer& from, const SharedBytes& bytes)
    {
        Result<CatalogOrder> order = decodeFields<CatalogOrder>(bytes);
        const Machine* const sender = set_.senderOf(from);
        if (!order.ok() || sender == nullptr) return;
        CatalogNews news{.listing = order->listing};
        if (order->known <= keeper_->version()) news.catalog = keeper_->encoded();
        for (const auto& [generation, job] : set_.jobs_) {
            if (news.listing == 0 || job->coordinator() == nullptr) continue;
            if (const auto status = job->coordinator()->snapshot())
                news.jobs.push_back(stateOfJob(generation, *status));
        }
        if (news.listing != 0 || !news.catalog.empty())
            port_.services.send(from, kCatalogService, encodeFields(std::move(news)));
        if (!order->draft.empty() && sender->is(MachineRole::kControl)
            && port_.keeper.roster().dataFormat >= kFirstFormatWithCatalog)
            keeper_->offer(std::move(order->draft), [this] { announce(); });
    }

    void announce()
    {
        const SharedBytes news = encodeFields(CatalogNews{keeper_->encoded()});
        for (const Machine& machine : port_.keeper.roster().machines)
            port_.services.send({machine.name}, kCatalogService, news);
    }

    void removeDroppedBlobs()
    {
        if (!keeper_ || isRemoving_ || set_.catalog_->version != keeper_->version()) return;
        for (const auto& [key, value] : port_.log.state().blobs) {
            if (!key.starts_with(kJobBlobPrefix)) continue;
            std::uint64_t generation = 0;
            std::from_chars(key.data() + kJobBlobPrefix.size(), key.data() + key.size(),
                            generation);
            if (set_.catalog_->ownerOfJob(generation) != nullptr) continue;
            isRemoving_ = true;
            return port_.log.propose(
                BlobWritten{key, {}}, 0,
                lifetime_.guard([this](const auto& /*outcome*/) { isRemoving_ = false; }));
        }
    }

    JobSet& set_;
    CoordinatorPort port_;
    std::unique_ptr<CatalogKeeper> keeper_;  // null: the stored catalog cannot be read
    std::shared_ptr<void> listener_;
    bool isRemoving_ = false;
    Lifetime lifetime_;
};

void JobSet::addTo(PartitionMachine::Options& machine)
{
    machine.services.emplace_back(
        [this](const CoordinatorPort& port) { return std::make_unique<Leader>(*this, port); });
    machine.divert = std::bind_front(&JobSet::divert, this);
    machine.drainOtherJobs = std::bind_front(&JobSet::drain, this);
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
    auto& added = jobs_[job.generation] = std::make_unique<JobMachine>(
        *machine_, options_.self, rosterOfJob(machine_->door().roster(), job), workers,
        std::move(log));
    machine_->env().strand.post(lifetime_.guard([this] {
        if (leader_ != nullptr) leader_->coordinate();
    }));
    return *added;
}

void JobSet::order(CatalogOrder order)
{
    if (machine_->door().roster().dataFormat < kFirstFormatWithCatalog) return;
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
    for (const auto& [generation, job] : jobs_)
        job->agent().setSlowdown(slowdown);
}

const Machine* JobSet::senderOf(const ServicePeer& from)
{
    return from.partition == kNoPartition ? machineNamed(machine_->door().roster(), from.machine)
                                          : nullptr;
}

void JobSet::takeNews(const ServicePeer& from, const SharedBytes& bytes)
{
    Result<CatalogNews> news = decodeFields<CatalogNews>(bytes);
    const Machine* const sender = senderOf(from);
    if (!news.ok() || sender == nullptr || !sender->is(MachineRole::kControl)) return;
    if (!news->catalog.empty()) adopt(news->catalog);
    if (news->listing != 0) options_.onListing(news->listing, std::move(news->jobs));
}

void JobSet::takeTraffic(const ServicePeer& from, const SharedBytes& bytes)
{
    Result<JobTraffic> traffic = decodeFields<JobTraffic>(bytes);
    const Machine* const sender = senderOf(from);
    if (!traffic.ok() || sender == nullptr) return;
    if (const auto job = jobs_.find(traffic->generation); job != jobs_.end())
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
    if (command.job.empty()) {
        if (!std::holds_alternative<DrainCommand>(body)
            && !std::holds_alternative<CordonCommand>(body))
            return false;
        for (const auto& [generation, job] : jobs_)
            if (job->coordinator() != nullptr) job->coordinator()->repeat(command);
        return false;
    }
    if (!catalog_) return Error{Errc::kBusy, "the leader is still starting: try again in a moment"};
    for (const CatalogObject& object : catalog_->objects) {
        if (object.job.generation == 0 || catalog_->fullName(object) != command.job) continue;
        const auto job = jobs_.find(object.job.generation);
        if (job == jobs_.end() || job->second->coordinator() == nullptr)
            return Error{Errc::kBusy, "the job is still starting: try again in a moment"};
        FS_TRY_STATUS(job->second->coordinator()->dispatch(client, command));
        return true;
    }
    return Error{Errc::kNotFound, "there is no job \"" + printable(command.job) + '"'}.withAdvice(
        "list the jobs with SHOW JOBS in psql");
}

bool JobSet::drain(const Machine& machine)
{
    bool areDrained = true;
    for (const auto& [generation, job] : jobs_)
        if (job->coordinator() != nullptr && !job->coordinator()->drain(machine))
            areDrained = false;
    return areDrained;
}

}  // namespace foreshard
