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
#include "engine/server/partition/view_service.h"
#include "engine/server/partition/worker/worker_advice.h"
#include "engine/server/partition/worker/worker_forecasts.h"
#include "engine/server/partition/worker/worker_node.h"
#include "engine/server/partition/worker/worker_restore.h"
#include "engine/server/partition/worker/worker_service.h"
#include "engine/server/partition/worker/worker_start.h"

#include <sys/socket.h>
#include <unistd.h>

namespace foreshard {
namespace {

constexpr std::size_t kParserThreadsMax = 4;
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

WorkerServices makeWorkerServices(const WorkerPort& port)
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
    return services;
}

// What a worker has only once it owns its partition.
struct OwnerParts {
    PartitionHooks hooks;
    std::shared_ptr<BrokerLogs> logs;
    WorkerServices services;
};

// The stream times of the whole cluster. Any thread.
struct SharedTableTimes {
    std::mutex mutex;
    std::vector<TableTime> tables;
};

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
            losses_.storeSinkMarker(*owner_.logs);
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
        FS_TRY(RunWords words, decodeSettings(here_.roster.settings));
        words.data = folder();
        words.security.keys = machine_.folder.keys().path;
        FS_TRY(EngineHostOptions options, partitionOptions(words, here_.roster, partition_));
        options.control.log = machine_.log;
        return options;
    }

    Status start()
    {
        disk_.keepPrivate(machine_.folder.path);
        FS_TRY_STATUS(open());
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
                return {};
            case WorkerStep::kRestore:
                return restore_.claim(options_, start_.state().epoch());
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

    Status open()
    {
        FS_TRY(options_, engineOptions());
        if (options_.edge.latencyBudget > 0ns) avoidWakeUpPreemption();
        FS_TRY_STATUS(bindFolder(options_));
        return openNode(options_);
    }

    Status bindFolder(const EngineHostOptions& options)
    {
        FS_TRY_STATUS(disk_.createDirectories(folder()));
        FS_TRY(const std::shared_ptr<void> lock, disk_.lock(DataDirectory(folder()).lock()));
        return withDeletionAdvice(bindPartition(disk_, options, here_.roster), folder());
    }

    Status openNode(const EngineHostOptions& options)
    {
        FS_TRY(std::shared_ptr<Repository> repository, losses_.openRepository(here_.roster));
        FS_TRY(node_, WorkerNode::open(options, services_,
                                       {here_, machine_.folder.path, std::move(repository),
                                        [this] { start_.shardsArrived(); },
                                        [this](const Error& error) { fail(error); }}));
        return {};
    }

    Status attach()
    {
        PartitionHooks& hooks = owner_.hooks;
        FS_TRY_STATUS(losses_.addHooks(hooks));
        node_->addHooks(hooks);
        hooks.stream = outputStreamOf(here_.roster, partition_);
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
        const auto isOwner = [this] { return restore_.log()->isOwner(*owner_.logs); };
        return {machine_,       here_,           partition_,         services_,
                node_->links(), node_->strand(), *owner_.hooks.disk, controlLog(),
                claim(),        isOwner};
    }

    Status startEngine()
    {
        owner_.services = makeWorkerServices(port());
        for (const auto& service : owner_.services)
            FS_TRY_STATUS(service->configure(options_));
        FS_TRY(std::unique_ptr<EngineHost> engine, EngineHost::start(std::move(options_)));
        node_->lead(*engine, controlLog());
        for (const auto& service : owner_.services)
            service->started(*engine);
        engine_ = engine.release();
        return {};
    }

    ReplicatedLog& controlLog() { return restore_.log()->member(); }
    Term claim() { return restore_.log()->claimNumber(); }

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
        addPartitionShare(engine.edge);
        engine.edge.replica = log->replica();
        engine.edge.batchBytes = restore_.watch().limitBatch(engine.edge.batchBytes);
        engine.control.member = &controlLog();
        const auto startLog = [&]() -> Status {
            FS_TRY_STATUS(log->start(control, [this](const Error& error) { fail(error); }));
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
                if (start_.state().exitsOnStop(restore_.log()->holdsBatches())) break;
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
        restore_.update(engine, status, summary.partitions.front());
        return summary;
    }

    // The machine logs the reason.
    [[noreturn]] void fail(const Error& error)
    {
        const PartitionLog* const log = restore_.log();
        const bool fenced = log != nullptr && error.code == Errc::kStale;
        outbox_.sendNow({WorkerMessage::Kind::kFailure,
                         std::to_string(fenced ? log->fencedBy() : 0),
                         withPartitionAdvice(error, folder()).message});
        ::_exit(1);
    }

    const MachineOptions& machine_;
    std::uint32_t partition_;
    Membership here_;
    const std::string folder_ = partitionFolder(machine_.folder.path, here_.roster, partition_);
    WorkerOutbox outbox_{STDIN_FILENO};
    ServiceNetwork services_{[this](Routed routed) {
        outbox_.send(
            {WorkerMessage::Kind::kRouted, {}, encodePartitionMessage({std::move(routed)})});
    }};
    EngineHostOptions options_;  // until the engine starts
    PosixDisk disk_;             // has the repository without the local copies
    std::unique_ptr<WorkerNode> node_;
    OwnerParts owner_;
    std::atomic<EngineHost*> engine_{nullptr};
    std::atomic<bool> stopAsked_{false};
    SharedTableTimes times_;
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
    if (partition >= here.roster.partitions)
        return Error{Errc::kStale, "the cluster no longer has " + partitionName(partition)};
    const TimeAccountScope timed(here.self.name);
    PartitionWorker(options, std::move(here), partition).run();
}

}  // namespace foreshard
