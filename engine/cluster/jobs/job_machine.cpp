#include "engine/cluster/jobs/job_machine.h"

#include "engine/cluster/membership/roster_core.h"
#include "engine/cluster/overview/drill_driver.h"
#include "engine/cluster/overview/overview_service.h"
#include "engine/common/model/status/output_error.h"
#include "engine/common/wire/varint.h"

#include <cmath>

namespace foreshard {
namespace {

class StatusCompletion final : public CoordinatorService {
public:
    explicit StatusCompletion(std::function<void(ClusterSnapshot&)> add) : add_(std::move(add)) {}
    void complete(ClusterSnapshot& status) override { add_(status); }

private:
    std::function<void(ClusterSnapshot&)> add_;
};

}  // namespace

// Carries the job's messages as those of one service of the cluster. Replies to clients go
// directly through the machine's door.
class JobMachine::Traffic final : public Network {
public:
    Traffic(PartitionMachine& machine, std::uint64_t job) : machine_(machine), job_(job) {}

    Status open(const std::string& name, Strand& /*strand*/, Handler handler) override
    {
        handlers_[name] = std::move(handler);
        return {};
    }
    void close(const std::string& name) override { handlers_.erase(name); }

    void send(const std::string& from, const std::string& to, SharedBytes message) override
    {
        const bool isForMachine = to.starts_with(kAgent) || to.starts_with(kRouter);
        if (!isForMachine && to != kCoordinator)
            return machine_.door().send(from, to, std::move(message));
        // An empty machine name stands for the leader.
        const std::size_t name = isForMachine ? to.find('/') + 1 : to.size();
        machine_.services().send(
            {to.substr(name)}, kJobTrafficService,
            encodeFields(JobTraffic{job_, to.substr(0, name), Bytes(BytesView(message))}));
    }

    void deliver(const Machine& sender, JobTraffic traffic)
    {
        const auto handler = handlers_.find(traffic.to);
        if (handler == handlers_.end()) return;
        const Handler handle = handler->second;
        if (traffic.to == kCoordinator)
            handle(kAgent + sender.name, std::move(traffic.message));
        else if (traffic.to == kRouter)
            handle(kRouter + sender.name, std::move(traffic.message));
        // The agent ignores the tables of earlier terms.
        else if (traffic.to == kAgent && sender.is(MachineRole::kControl))
            handle(kCoordinator, std::move(traffic.message));
    }

private:
    PartitionMachine& machine_;
    std::uint64_t job_;
    std::map<std::string, Handler> handlers_;
};

// The blobs of one job. A coordinator proposes nothing else.
class JobMachine::Log final : public ReplicatedLog {
public:
    Log(ReplicatedLog& shared, std::uint64_t job)
        : shared_(shared),
          prefix_(Bytes(kJobBlobPrefix) + std::to_string(job) + '/'),
          state_(shared.state())
    {
        state_.blobs.clear();
        for (const auto& [key, value] : shared.state().blobs)
            if (key.starts_with(prefix_)) state_.blobs[key.substr(prefix_.size())] = value;
    }

    void propose(ControlChange change, LogIndex expectVersion, Done done) override
    {
        BlobWritten* const blob = std::get_if<BlobWritten>(&change);
        FS_CHECK(blob != nullptr);
        auto remember = [this, own = *blob, done = std::move(done)](const Result<Applied>& stored) {
            if (stored.ok()) state_.blobs[own.key] = own.value;
            if (stored.ok() && own.value.empty()) state_.blobs.erase(own.key);
            done(stored);
        };
        blob->key.insert(0, prefix_);
        shared_.propose(std::move(change), expectVersion, lifetime_.guard(std::move(remember)));
    }

    const ControlState& state() const override { return state_; }
    // Entries are of interest only to the control of an engine.
    void watch(std::function<void(const ControlEntry&)> /*watcher*/) override { FS_CHECK(false); }
    RaftSnapshot view() const override { return shared_.view(); }
    SingleControlLog& journal() override { return shared_.journal(); }
    std::uint64_t term() const override { return shared_.term(); }
    Status transferLeadership(std::uint32_t member) override
    {
        return shared_.transferLeadership(member);
    }

private:
    ReplicatedLog& shared_;
    std::string prefix_;
    ControlState state_;
    Lifetime lifetime_;
};

JobMachine::JobMachine(PartitionMachine& machine, const std::string& self, const CatalogJob& job,
                       PartitionWorkers& workers, LogSink log)
    : machine_(machine),
      roster_(rosterOfJob(machine.door().roster(), job)),
      generation_(job.generation()),
      host_(job.host),
      traffic_(std::make_unique<Traffic>(machine, job.id)),
      strand_(machine.env().strand),
      env_{strand_, machine.env().disk, *traffic_, machine.env().random},
      agent_(env_, self, workers, log),
      router_(env_.strand, *traffic_, machine.door(), self, agent_, workers)
{
    control_.log = std::move(log);
    const auto killWorker = [&machine, &workers](const ServicePeer& from,
                                                 const SharedBytes& order) {
        const Machine* const sender = machineNamed(machine.door().roster(), from.machine);
        NumberReader reader(order);
        const auto partition = static_cast<std::uint32_t>(takeVarint(reader));
        if (sender != nullptr && sender->is(MachineRole::kControl) && from.partition == kNoPartition
            && reader.ok() && partition != kNoPartition)
            workers.kill(partition);
    };
    drillListener_ = router_.services().listen(kDrillService, env_.strand, killWorker);
}

JobMachine::~JobMachine() = default;

Status JobMachine::start()
{
    FS_TRY_STATUS(router_.start());
    return agent_.start(generation_);
}

void JobMachine::receive(const Machine& sender, JobTraffic traffic)
{
    traffic_->deliver(sender, std::move(traffic));
}

void JobMachine::follow(const Roster& cluster, const CatalogJob& job)
{
    if (roster_.version == cluster.version + job.changes.revision && coordinator_
        && roster_.settings == job.settings)
        return;
    roster_ = rosterOfJob(cluster, job);
    if (isPinned()) roster_.machines = withOnlyNode(cluster.machines, host_);
}

bool JobMachine::needsCoordinator() const
{
    return roster_.generation == generation_ && (!coordinator_ || coordinator_->hasFailed());
}

void JobMachine::lead(const CoordinatorPort& leader,
                      const std::function<void(ClusterSnapshot&)>& complete,
                      const std::vector<MakeCoordinatorService>& more, AdvanceJob advance)
{
    FS_CHECK(needsCoordinator());
    resign();
    log_ = std::make_unique<Log>(leader.log, roster_.job);
    control_.member = log_.get();
    control_.machines = [&keeper = leader.keeper] { return keeper.machines(); };
    CoordinatorScope scope = machine_.scope();
    scope.roster = &roster_;
    scope.advance = std::move(advance);
    if (isPinned()) scope.loads = &ownLoads_;
    auto started = Coordinator::start(env_, leader.keeper, control_, 0, std::move(scope));
    if (!started.ok()) return control_.log(LogLevel::kWarning, started.error().message);
    coordinator_ = std::move(*started);
    const auto makeCompletion = [this, complete](const CoordinatorPort& port) {
        view_ = &port.view;
        return std::make_unique<StatusCompletion>(complete);
    };
    std::vector<MakeCoordinatorService> services = {makeOverviewService, makeShortEventService,
                                                    makeCompletion};
    services.append_range(more);
    coordinator_->serve(router_.services(), services);
}

void JobMachine::describe(CatalogEntry& entry) const
{
    if (coordinator_ && view_->isComplete()) describePartitions(view_->snapshot(), entry);
}

void describePartitions(const ClusterSnapshot& status, CatalogEntry& entry)
{
    entry.state = nameOf(PartitionState::kRunning);
    entry.partitions = status.partitions;
    bool runs = true;
    for (const PartitionSnapshot& partition : status.partitions) {
        if (partition.state != PartitionState::kRunning && std::exchange(runs, false))
            entry.state = nameOf(partition.state);
        entry.machines.push_back(partition.owner);
        entry.records += partition.recordsApplied;
        entry.lagRecords += partition.lagRecords;
        if (entry.problem.empty()) entry.problem = partition.problem;
    }
    entry.recordsPerSecond = static_cast<std::uint64_t>(std::llround(status.recordsPerSecond));
    entry.lagMs = static_cast<std::uint64_t>(std::max<std::int64_t>(status.flow.lagMs, 0));
    for (const std::string& problem : {status.source.problem, status.sink.problem})
        if (entry.problem.empty()) entry.problem = problem;
    for (const StageSnapshot& stage : status.stages)
        entry.lateRows += stage.figures.late;
    const StageSnapshot* const failed = firstOutputInError(status.stages);
    entry.isInError = failed != nullptr && entry.problem.empty();
    if (entry.isInError)
        entry.problem = outputErrorText("it", failed->figures.failure, failed->figures.failedRows);
}

void JobMachine::resign()
{
    coordinator_.reset();
    log_.reset();
}

}  // namespace foreshard
