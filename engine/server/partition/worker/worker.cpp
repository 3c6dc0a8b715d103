#include "engine/server/partition/worker/worker.h"

#include "engine/cluster/jobs/job_catalog.h"
#include "engine/cluster/partition/coordinator/summary_pace.h"
#include "engine/cluster/partition/coordinator/worker_summary.h"
#include "engine/common/env/real/crash_handler.h"
#include "engine/common/env/real/helper_thread.h"
#include "engine/common/env/real/time_account.h"
#include "engine/common/env/real/worker_pool.h"
#include "engine/common/wire/partition_codec.h"
#include "engine/common/wire/senders.h"
#include "engine/job/directory/sink_check.h"
#include "engine/server/machine/child_priority.h"
#include "engine/server/machine/outage_watch.h"
#include "engine/server/machine/take_over.h"
#include "engine/server/partition/connectors/job_change_steps.h"
#include "engine/server/partition/connectors/producer_relay.h"
#include "engine/server/partition/connectors/remote_sink.h"
#include "engine/server/partition/defined_policy.h"
#include "engine/server/partition/detail_service.h"
#include "engine/server/partition/partition_options.h"
#include "engine/server/partition/past_service.h"
#include "engine/server/partition/predecessor.h"
#include "engine/server/partition/savepoint_service.h"
#include "engine/server/partition/sink_rewrite.h"
#include "engine/server/partition/storage_bounds.h"
#include "engine/server/partition/undivided/cluster_news.h"
#include "engine/server/partition/undivided/local_log.h"
#include "engine/server/partition/view_service.h"
#include "engine/server/partition/worker/worker_advice.h"
#include "engine/server/partition/worker/worker_forecasts.h"
#include "engine/server/partition/worker/worker_node.h"
#include "engine/server/partition/worker/worker_restore.h"
#include "engine/server/partition/worker/worker_service.h"
#include "engine/server/partition/worker/worker_start.h"

#include <sys/socket.h>
#include <thread>
#include <unistd.h>

namespace foreshard {
namespace {

constexpr std::size_t kParserThreadsMax = 4;
constexpr Nanos kPredecessorExitsWithin = 2s;
constexpr Nanos kGuestsStartWithin = 3s;
constexpr Nanos kIdleSummaryEvery = 1s;

// Diverts what the engine sends to its clients.
class RelayNetwork final : public Network {
public:
    RelayNetwork(Network& inner, WorkerOutbox& outbox) : inner_(inner), outbox_(outbox) {}

    Status open(const std::string& name, Strand& strand, Handler handler) override
    {
        return inner_.open(name, strand, std::move(handler));
    }
    void close(const std::string& name) override { inner_.close(name); }
    void send(const std::string& from, const std::string& to, SharedBytes message) override
    {
        if (isOutsider(to))
            return outbox_.send({WorkerMessage::Kind::kRelayed, to, Bytes(BytesView(message))});
        inner_.send(from, to, std::move(message));
    }

private:
    Network& inner_;
    WorkerOutbox& outbox_;
};

WorkerServices makeWorkerServices(const WorkerPort& port, WorkerNodes& nodes)
{
    WorkerServices services;
    services.push_back(makeDetailService(port));
    services.push_back(makeViewService(port));
    services.push_back(std::make_unique<WorkerForecasts>(port));
    services.push_back(makePastService(port));
    services.push_back(makeProducerService(port));
    services.push_back(makeRemoteSinkService(port));
    services.push_back(std::make_unique<SavepointService>(port));
    if (!port.machine.job.empty() && port.here.roster.change.step != GenerationStep::kBuilding)
        services.push_back(makeDefinedPolicyService(port));
    if (rulesOf(port.here.roster).engineManagesNodes)
        services.push_back(makeClusterNewsService(port, nodes));
    return services;
}

// Control gives up a stop that gets no further, but the edge keeps appending to the partition log.
// The machine kills a worker that takes too long.
[[noreturn]] void finishCopy(EngineHost& engine)
{
    constexpr Nanos kCalmLasts = 2s;
    const auto hasProblem = [&engine] { return !engine.snapshot().source.problem.empty(); };
    while (waitUntil(kCalmLasts, hasProblem))
        std::this_thread::sleep_for(100ms);
    ::_exit(0);
}

class PartitionWorker {
public:
    PartitionWorker(const MachineOptions& machine, Membership here, std::uint32_t partition)
        : machine_(machine), partition_(partition), here_(std::move(here))
    {
    }

    [[noreturn]] void run()
    {
        startHelperThread("fs-channel", [this] { listen(); }).detach();
        reporter_.post([this] { report(); });
        if (const Status started = start(); !started.ok()) fail(started.error());
        EngineHost& engine = *engine_;
        while (!engine.waitUntilOver(1h)) {
        }
        if (const Status outcome = engine.outcome(); !outcome.ok()) {
            if (stopAsked_ && rules_.followsLeader && here_.roster.localAck) finishCopy(engine);
            if (owner_.logs) losses_.storeSinkMarker(*owner_.logs);
            fail(outcome.error());
        }
        // An engine that has reached the end of its input still answers.
        stopAsked_.wait(false);
        outbox_.sendNow({WorkerMessage::Kind::kSummary,
                         {},
                         encode(summarizeWorker(engine.snapshot(), node_->id()))});
        if (const Status published = publishSinks(sinkSettingsOf(engine.settings())); !published)
            machine_.log(LogLevel::kWarning, published.error().message);
        ::_exit(0);
    }

private:
    const std::string& folder() const { return folder_; }

    Result<EngineHostOptions> engineOptions() const
    {
        FS_TRY(RunWords words, machine_.readSettings(here_.roster.settings));
        words.data = folder();
        words.security.keys = machine_.folder.keys().path;
        FS_TRY(EngineHostOptions options, partitionOptions(words, here_.roster, partition_));
        options.control.log = machine_.log;
        return options;
    }

    Status start()
    {
        disk_.keepPrivate(machine_.folder.path);
        FS_TRY_STATUS(rules_.nodesHaveSettings ? openWithSettings() : openWithoutSettings());
        return start_.run(
            {std::bind_front(&WorkerNodes::assign, &node_->links()),
             std::bind_front(&PartitionWorker::execute, this),
             [this] { return restore_.log() != nullptr && restore_.log()->awaitsRepair(); },
             [this] { node_->links().reportReady(); },
             std::bind_front(machine_.log, LogLevel::kWarning)});
    }

    Status execute(WorkerStep step)
    {
        switch (step) {
            case WorkerStep::kFollow:
                return restore_.follow(options_);
            case WorkerStep::kBind:
                return rules_.nodesHaveSettings ? Status{} : readSettingsAsOwner();
            case WorkerStep::kRestore:
                return options_.edge.logs ? restore_.claim(options_, start_.state().epoch())
                                          : owner_.localLog.claim(disk_, folder());
            case WorkerStep::kAttach:
                return attach();
            case WorkerStep::kFencePredecessor: {
                SystemRandom random;
                return makePredecessorSteps(port(), options_)->fenceLogs(random);
            }
            case WorkerStep::kEmptySinks:
                FS_TRY_STATUS(beginSinkRewrite(port(), options_.edge.schema));
                return makePredecessorSteps(port(), options_)
                    ->emptySinks(*owner_.hooks.disk->repository());
            case WorkerStep::kChangeSinks:
                return applyJobChanges(port(), options_, copyPartitionHistory);
            case WorkerStep::kLead:
                break;
        }
        return startEngine();
    }

    Status openWithSettings()
    {
        FS_TRY(options_, engineOptions());
        if (options_.edge.latencyBudget > 0ns) avoidWakeUpPreemption();
        FS_TRY_STATUS(bindFolder(options_));
        return openNode(options_);
    }

    Status openWithoutSettings()
    {
        EngineHostOptions guest;
        guest.control.dataDirectory = machine_.folder.nodeData();
        guest.control.log = machine_.log;
        guest.security.keys = machine_.folder.keys().path;
        FS_TRY_STATUS(disk_.createDirectories(guest.control.dataDirectory));
        const std::string lock = DataDirectory(guest.control.dataDirectory).lock();
        waitUntil(kPredecessorExitsWithin, [&] { return disk_.lock(lock).ok(); });
        FS_TRY(owner_.lock, disk_.lock(lock));
        if (here_.self.is(rules_.ownerRole))
            FS_TRY_STATUS(bindClusterRepository(disk_, machine_.folder, here_.roster));
        return openNode(guest);
    }

    Status readSettingsAsOwner()
    {
        owner_.hasMachineFolder = true;
        FS_TRY(here_, machine_.folder.read());
        if (rulesOf(here_.roster) != rules_) return Error{Errc::kStale, "the job has been divided"};
        FS_TRY(options_, engineOptions());
        return bindPartition(disk_, options_, here_.roster);
    }

    Status bindFolder(const EngineHostOptions& options)
    {
        FS_TRY_STATUS(disk_.createDirectories(folder()));
        FS_TRY(const std::shared_ptr<void> lock, disk_.lock(DataDirectory(folder()).lock()));
        return withDeletionAdvice(bindPartition(disk_, options, here_.roster), folder());
    }

    Status openNode(const EngineHostOptions& options)
    {
        std::shared_ptr<Repository> repository;
        if (disk_.repository() != nullptr) {
            FS_TRY(repository, losses_.openRepository(here_.roster));
        }
        FS_TRY(node_, WorkerNode::open(options, services_,
                                       {here_, machine_.folder.path, std::move(repository),
                                        [this] {
                                            if (rules_.nodesHaveSettings) start_.shardsArrived();
                                        },
                                        [this](const Error& error) { fail(error); }}));
        return {};
    }

    Status attach()
    {
        // After a loss, a late node's disk may have the only checkpoints that are left.
        const bool isLost = start_.state().hasAwaitedRepair();
        if (rules_.engineManagesNodes)
            waitUntil(isLost ? OutageWatch::kLateComers : kGuestsStartWithin,
                      [&] { return node_->links().hasHeardGuests(isLost); });
        PartitionHooks& hooks = owner_.hooks;
        PartitionLog* const log = restore_.log();
        if (log != nullptr) FS_TRY_STATUS(losses_.addHooks(hooks, here_.roster));
        node_->addHooks(hooks);
        hooks.stream = outputStreamOf(here_.roster, partition_);
        hooks.usesMachineFolder = rules_.usesMachineFolder;
        hooks.makeNetwork = [this] {
            return std::make_unique<RelayNetwork>(node_->links(), outbox_);
        };
        hooks.complete = std::bind_front(&PartitionWorker::complete, this);
        options_.partition = &hooks;
        owner_.logs = options_.edge.logs;
        return {};
    }

    // REQUIRES: attach().
    WorkerPort port()
    {
        const auto isOwner = [this] {
            return owner_.logs ? restore_.log()->isOwner(*owner_.logs) : Result<bool>(true);
        };
        return {machine_,       here_,           partition_,         services_,
                node_->links(), node_->strand(), *owner_.hooks.disk, controlLog(),
                claim(),        isOwner};
    }

    Status startEngine()
    {
        owner_.services = makeWorkerServices(port(), node_->links());
        for (const auto& service : owner_.services)
            FS_TRY_STATUS(service->configure(options_));
        FS_TRY(std::unique_ptr<EngineHost> engine, EngineHost::start(std::move(options_)));
        node_->lead(*engine, controlLog());
        for (const auto& service : owner_.services)
            service->started(*engine);
        engine_ = engine.release();
        return {};
    }

    // Without a broker there is no partition log.
    ReplicatedLog& controlLog() { return owner_.logs ? restore_.log()->member() : owner_.localLog; }
    Term claim() { return owner_.logs ? restore_.log()->claimNumber() : owner_.localLog.term(); }

    void addPartitionShare(EdgeOptions& edge)
    {
        const auto threads = std::clamp<std::size_t>(
            WorkerPool::defaultCount() / edge.partition.count, 1, kParserThreadsMax);
        edge.makeWorkers = [threads](Env&) { return std::make_unique<WorkerPool>(threads); };
        losses_.addCopies(edge);
        edge.boxes.retainBytes = StorageBounds::of(edge, here_.roster).diskBytes;
        edge.clusterTimes = [this] {
            const std::lock_guard lock(times_.mutex);
            return times_.tables;
        };
    }

    Status complete(Env& control, EngineOptions& engine)
    {
        PartitionLog* const log = restore_.log();
        node_->complete(claim(), engine);
        if (rules_.dividesJob) addPartitionShare(engine.edge);
        if (log != nullptr) {
            engine.edge.replica = log->replica();
            engine.edge.batchBytes = restore_.watch().limitBatch(engine.edge.batchBytes);
        }
        engine.control.member = &controlLog();
        const auto startLog = [&]() -> Status {
            if (log == nullptr)
                return owner_.localLog.start(control, folder(), engine.control.keepCheckpoints);
            FS_TRY_STATUS(log->start(control, [this](const Error& error) { fail(error); }));
            if (rules_.dividesJob)
                engine.control.failover = restore_.makeFailoverModel(engine, control.strand);
            return {};
        };
        FS_TRY_STATUS(EngineHost::runOn(control, startLog));
        for (const auto& service : owner_.services)
            FS_TRY_STATUS(service->complete(control, engine));
        return {};
    }

    void listen()
    {
        while (const std::optional<WorkerMessage> message = receiveWorkerMessage(STDIN_FILENO)) {
            EngineHost* const engine = engine_;
            if (message->kind == WorkerMessage::Kind::kStop) {
                if (engine == nullptr) break;
                const bool holds = owner_.logs && restore_.log()->holdsBatches();
                if (start_.state().exitsOnStop(holds, here_.roster.localAck)) break;
                CrashHandler::stopRestarting();
                engine->stop();
                stopAsked_ = true;
                stopAsked_.notify_all();
            } else if (message->kind == WorkerMessage::Kind::kLosses) {
                losses_.takeReply(*message);
            } else if (message->kind == WorkerMessage::Kind::kRelayed) {
                if (engine != nullptr) node_->links().submit(message->label, message->body);
            } else if (!take(*message)) {
                break;  // the successor's claim fences this worker, and waits for its file locks
            }
        }
        ::_exit(0);
    }

    // False: the worker has been replaced.
    bool take(const WorkerMessage& message)
    {
        Result<PartitionMessage> decoded = decodePartitionMessage(message.body);
        if (!decoded.ok()) return true;
        if (auto* const routed = std::get_if<Routed>(&decoded->body))
            services_.deliver(std::move(*routed));
        auto* const update = std::get_if<TableUpdate>(&decoded->body);
        if (update == nullptr) return true;
        if (message.kind == WorkerMessage::Kind::kAssignment)
            return start_.assign(update->rows.at(0));
        const std::lock_guard lock(times_.mutex);
        times_.tables = std::move(update->times);
        return true;
    }

    // Waits for the control strand, so that the machine kills a worker that hangs.
    void report()
    {
        EngineHost* const engine = engine_;
        const ClusterSnapshot summary =
            engine != nullptr ? summaryOf(*engine) : startingSummary(start_.state().problem());
        const WorkerMessage losses = losses_.report();
        if (std::exchange(lastLosses_, losses.body) != losses.body || engine == nullptr)
            outbox_.sendNow(losses);
        outbox_.sendNow({WorkerMessage::Kind::kSummary, {}, encode(summary)});
        reporter_.postAfter(pauseAfter(summary), [this] { report(); });
    }

    // A machine may have many idle jobs of the catalog.
    Nanos pauseAfter(const ClusterSnapshot& summary)
    {
        if (start_.state().isGuest()) return Agent::kSummaryEvery;
        const PartitionSnapshot& row = summary.partitions.front();
        const bool isIdle = !machine_.job.empty()
                            && here_.roster.change.step != GenerationStep::kBuilding
                            && row.state == PartitionState::kRunning && row.lagRecords == 0
                            && summary.recordsPerSecond == 0;
        return std::max(nextSummaryIn(summary), isIdle ? kIdleSummaryEvery : Nanos{0});
    }

    ClusterSnapshot summaryOf(EngineHost& engine)
    {
        const ClusterSnapshot status = engine.snapshot();
        node_->links().observe(status);
        for (const auto& service : owner_.services)
            service->observe(status);
        ClusterSnapshot summary = summarizeWorker(status, node_->id());
        node_->meter().complete(summary);
        if (owner_.logs) restore_.update(engine, status, summary.partitions.front());
        return summary;
    }

    // The machine logs the reason.
    [[noreturn]] void fail(const Error& error)
    {
        const PartitionLog* const log = restore_.log();
        const bool fenced = log != nullptr && error.code == Errc::kStale;
        WorkerMessage failure{WorkerMessage::Kind::kFailure,
                              std::to_string(fenced ? log->fencedBy() : 0), error.message};
        if (!rules_.usesMachineFolder) failure.body = withPartitionAdvice(error, folder()).message;
        if (owner_.hasMachineFolder && endsMachine(error, engine_ != nullptr)) {
            failure.kind = WorkerMessage::Kind::kFatal;
            failure.label = std::to_string(static_cast<int>(error.code));
        } else if (owner_.hasMachineFolder && engine_ == nullptr) {
            failure.body.insert(0, "the engine failed to start: ");
        }
        outbox_.sendNow(failure);
        ::_exit(1);
    }

    const MachineOptions& machine_;
    std::uint32_t partition_;
    Membership here_;
    const ClusterRules& rules_ = rulesOf(here_.roster);
    const std::string folder_ = partitionFolder(machine_.folder.path, here_.roster, partition_);
    WorkerOutbox outbox_{STDIN_FILENO};
    ServiceNetwork services_{[this](Routed routed) {
        outbox_.send(
            {WorkerMessage::Kind::kRouted, {}, encodePartitionMessage({std::move(routed)})});
    }};
    EngineHostOptions options_;  // until the engine starts
    PosixDisk disk_;             // has the repository without the local copies
    std::unique_ptr<WorkerNode> node_;
    struct {
        std::atomic<bool> hasMachineFolder{false};
        std::shared_ptr<void> lock;  // of the node's folder, if the job is undivided
        LocalLog localLog;
        PartitionHooks hooks;
        std::shared_ptr<BrokerLogs> logs;
        WorkerServices services;
    } owner_;
    std::atomic<EngineHost*> engine_{nullptr};
    std::atomic<bool> stopAsked_{false};
    struct {
        std::mutex mutex;
        std::vector<TableTime> tables;
    } times_;
    StrandThread reporter_{"fs-report"};
    WorkerStart start_{here_.self.name, reporter_};
    Bytes lastLosses_;  // on reporter_
    WorkerLosses losses_{disk_, reporter_, {folder(), partition_, SystemRandom().next()}};
    WorkerRestore restore_{disk_, reporter_, losses_, machine_.log};
};

}  // namespace

Status runWorker(const MachineOptions& options, std::uint32_t partition)
{
    int type = 0;
    socklen_t size = sizeof type;
    if (::getsockopt(STDIN_FILENO, SOL_SOCKET, SO_TYPE, &type, &size) != 0
        || type != SOCK_SEQPACKET)
        return Error{Errc::kInvalid,
                     "--worker: only `foreshard serve` starts workers: remove the flag"};
    yieldToParentProcess();
    nameThisThread("foreshard-p" + std::to_string(partition));
    FS_TRY(Membership here, options.folder.read());
    // The machine is about to switch to a new generation.
    if (partition >= partitionCountOf(here.roster))
        return Error{Errc::kStale, "the cluster no longer has " + partitionName(partition)};
    const TimeAccountScope timed(here.self.name);
    PartitionWorker(options, std::move(here), partition).run();
}

}  // namespace foreshard
