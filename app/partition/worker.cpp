#include "app/partition/worker.h"

#include "app/partition/connectors/job_change_service.h"
#include "app/partition/connectors/producer_relay.h"
#include "app/partition/connectors/remote_sink.h"
#include "app/partition/detail_service.h"
#include "app/partition/partition_options.h"
#include "app/partition/predecessor.h"
#include "app/partition/savepoint_service.h"
#include "app/partition/worker_advice.h"
#include "app/partition/worker_forecasts.h"
#include "app/partition/worker_node.h"
#include "app/partition/worker_restore.h"
#include "app/partition/worker_role.h"
#include "app/partition/worker_service.h"
#include "engine/cluster/partition/coordinator/summary_pace.h"
#include "engine/cluster/partition/coordinator/worker_summary.h"
#include "engine/common/env/real/crash_handler.h"
#include "engine/common/env/real/helper_thread.h"
#include "engine/common/env/real/worker_pool.h"
#include "engine/common/wire/partition_codec.h"
#include "engine/common/wire/senders.h"

#include <sys/socket.h>
#include <unistd.h>

namespace foreshard {
namespace {

constexpr std::size_t kParserThreadsMax = 4;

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
    services.push_back(std::make_unique<WorkerForecasts>(port));
    services.push_back(makePredecessorService(port));
    services.push_back(makeJobChangeService(port, copyPartitionHistory));
    services.push_back(makeProducerService(port));
    services.push_back(makeRemoteSinkService(port));
    services.push_back(std::make_unique<SavepointService>(port));
    return services;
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
            losses_.storeSinkMarker(*owner_.logs);
            fail(outcome.error());
        }
        // An engine that has reached the end of its input still answers.
        stopAsked_.wait(false);
        outbox_.sendNow({WorkerMessage::Kind::kSummary,
                         {},
                         encode(summarizeWorker(engine.snapshot(), node_->id()))});
        ::_exit(0);
    }

private:
    std::string folder() const
    {
        return partitionFolder(generationFolder(machine_.folder.path, here_.roster), partition_);
    }

    Status start()
    {
        FS_TRY(RunWords words, machine_.readSettings(here_.roster.settings));
        words.data = folder();
        words.security.keys = machine_.folder.keys().path;
        FS_TRY(EngineHostOptions options, partitionOptions(words, here_.roster, partition_));
        options.control.log = machine_.log;
        FS_TRY_STATUS(openNode(options));
        Epoch epoch;
        while ((epoch = role_.await()) == Epoch{})
            if (restore_.follow(options)) node_->links().reportReady();
        FS_TRY_STATUS(restore_.claim(options, epoch));
        return startEngine(std::move(options));
    }

    Status openNode(const EngineHostOptions& options)
    {
        disk_.keepPrivate(machine_.folder.path);
        FS_TRY_STATUS(disk_.createDirectories(folder()));
        FS_TRY(const std::shared_ptr<void> lock, disk_.lock(DataDirectory(folder()).lock()));
        FS_TRY_STATUS(withDeletionAdvice(bindPartition(disk_, options, here_.roster), folder()));
        FS_TRY(std::shared_ptr<Repository> repository, losses_.openRepository(here_.roster));
        FS_TRY(node_, WorkerNode::open(options, services_,
                                       {here_, machine_.folder.path, std::move(repository),
                                        [this] { role_.shardsArrived(); },
                                        [this](const Error& error) { fail(error); }}));
        role_.watch(here_.self.name, std::bind_front(&WorkerNodes::assign, &node_->links()));
        return {};
    }

    Status startEngine(EngineHostOptions options)
    {
        PartitionHooks& hooks = owner_.hooks;
        FS_TRY_STATUS(losses_.addHooks(hooks, here_.roster));
        node_->addHooks(hooks);
        hooks.stream = partitionStream(sinkClusterOf(here_.roster), partition_);
        hooks.makeNetwork = [this] {
            return std::make_unique<RelayNetwork>(node_->links(), outbox_);
        };
        hooks.complete = std::bind_front(&PartitionWorker::complete, this);
        options.partition = &hooks;
        owner_.logs = options.edge.logs;
        PartitionLog& log = *restore_.log();
        owner_.services = makeWorkerServices({machine_, here_, partition_, services_,
                                              node_->links(), node_->strand(), *hooks.disk, log});
        for (const auto& service : owner_.services)
            FS_TRY_STATUS(service->configure(options));
        FS_TRY(std::unique_ptr<EngineHost> engine, EngineHost::start(std::move(options)));
        node_->lead(*engine, log.member());
        for (const auto& service : owner_.services)
            service->started(*engine);
        engine_ = engine.release();
        return {};
    }

    Status complete(Env& control, EngineOptions& engine)
    {
        PartitionLog& log = *restore_.log();
        node_->complete(log.claimNumber(), engine);
        const auto threads = std::clamp<std::size_t>(
            WorkerPool::defaultCount() / engine.edge.partition.count, 1, kParserThreadsMax);
        engine.edge.makeWorkers = [threads](Env&) { return std::make_unique<WorkerPool>(threads); };
        engine.edge.replica = log.replica();
        engine.edge.batchBytes = restore_.watch().limitBatch(engine.edge.batchBytes);
        losses_.addCopies(engine.edge);
        engine.edge.clusterTimes = [this] {
            const std::lock_guard lock(times_.mutex);
            return times_.tables;
        };
        engine.control.member = &log.member();
        FS_TRY_STATUS(EngineHost::runOn(control, [&] {
            return log.start(control, [this](const Error& error) { fail(error); });
        }));
        for (const auto& service : owner_.services)
            FS_TRY_STATUS(service->complete(control, engine));
        return {};
    }

    void listen()
    {
        while (const std::optional<WorkerMessage> message = receiveWorkerMessage(STDIN_FILENO)) {
            EngineHost* const engine = engine_;
            if (message->kind == WorkerMessage::Kind::kStop) {
                // The engine would wait for its held batches.
                if (engine == nullptr || restore_.log()->holdsBatches()) break;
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
            return role_.assign(update->rows.at(0));
        const std::lock_guard lock(times_.mutex);
        times_.tables = std::move(update->times);
        return true;
    }

    // Waits for the control strand, so that the machine kills a worker that hangs.
    void report()
    {
        EngineHost* const engine = engine_;
        const ClusterSnapshot summary =
            engine != nullptr ? summaryOf(*engine) : startingSummary(restore_.problem());
        const WorkerMessage losses = losses_.report();
        if (std::exchange(lastLosses_, losses.body) != losses.body || engine == nullptr)
            outbox_.sendNow(losses);
        outbox_.sendNow({WorkerMessage::Kind::kSummary, {}, encode(summary)});
        reporter_.postAfter(role_.isGuest() ? Agent::kSummaryEvery : nextSummaryIn(summary),
                            [this] { report(); });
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
    WorkerOutbox outbox_{STDIN_FILENO};
    ServiceNetwork services_{[this](Routed routed) {
        outbox_.send(
            {WorkerMessage::Kind::kRouted, {}, encodePartitionMessage({std::move(routed)})});
    }};
    WorkerRole role_;
    PosixDisk disk_;  // has the repository without the local copies
    std::unique_ptr<WorkerNode> node_;
    struct {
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
    nameThisThread("foreshard-p" + std::to_string(partition));
    FS_TRY(Membership here, options.folder.read());
    // The machine is about to restart with a new generation.
    if (partition >= here.roster.partitions)
        return Error{Errc::kStale, "the cluster no longer has " + partitionName(partition)};
    PartitionWorker(options, std::move(here), partition).run();
}

}  // namespace foreshard
