#include "app/partition/worker.h"

#include "app/host/partition_hooks.h"
#include "app/partition/broker_watch.h"
#include "app/partition/partition_options.h"
#include "app/partition/urgent_checkpoints.h"
#include "app/partition/worker_advice.h"
#include "app/partition/worker_channel.h"
#include "app/partition/worker_losses.h"
#include "app/partition/worker_meter.h"
#include "engine/cluster/partition/coordinator/summary_pace.h"
#include "engine/cluster/partition/coordinator/worker_summary.h"
#include "engine/common/base/error_reason.h"
#include "engine/common/env/real/crash_handler.h"
#include "engine/common/env/real/helper_thread.h"
#include "engine/common/env/real/worker_pool.h"
#include "engine/common/wire/partition_codec.h"
#include "engine/common/wire/senders.h"

#include <sys/socket.h>
#include <thread>
#include <unistd.h>

namespace foreshard {
namespace {

constexpr Nanos kRestoreAgain = 100ms;
constexpr Nanos kRepairTakes = 400ms;
constexpr std::size_t kParserThreadsMax = 4;

// Diverts what the engine sends to its clients.
class RelayNetwork final : public Network {
public:
    RelayNetwork(Network& inner, Handler toClient) : inner_(inner), toClient_(std::move(toClient))
    {
    }

    Status open(const std::string& name, Strand& strand, Handler handler) override
    {
        return inner_.open(name, strand, std::move(handler));
    }
    void close(const std::string& name) override { inner_.close(name); }
    void send(const std::string& from, const std::string& to, SharedBytes message) override
    {
        if (isOutsider(to)) return toClient_(to, std::move(message));
        inner_.send(from, to, std::move(message));
    }

private:
    Network& inner_;
    Handler toClient_;
};

class PartitionWorker {
public:
    PartitionWorker(const MachineOptions& machine, std::uint32_t partition, Epoch epoch)
        : machine_(machine), partition_(partition), epoch_(epoch)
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
            losses_.storeSinkMarker(*logs_);
            fail(outcome.error());
        }
        // An engine that has reached the end of its input still answers.
        stopAsked_.wait(false);
        sendSummary(summarizeWorker(engine.snapshot()));
        ::_exit(0);
    }

private:
    Status start()
    {
        FS_TRY(const Membership here, machine_.folder.read());
        FS_TRY(RunWords words, machine_.readSettings(here.roster.settings));
        words.data = partitionFolder(machine_.folder.path, partition_);
        words.security.keys = machine_.folder.keys().path;
        FS_TRY(EngineHostOptions options, partitionOptions(words, here.roster, partition_));
        options.control.log = machine_.log;
        options.edge.doors->onTracesAtRisk = [this] { checkpoints_.request(); };
        watch_ = std::make_unique<BrokerWatch>(options.edge, machine_.log);
        FS_TRY_STATUS(restore(options, here.roster));
        watch_->measureNow();
        FS_TRY_STATUS(losses_.addHooks(hooks_, here.roster));
        logs_ = options.edge.logs;
        hooks_.stream = partitionStream(here.roster.cluster, partition_);
        hooks_.wrapNetwork = [this](Network& inner) {
            return std::make_unique<RelayNetwork>(inner,
                                                  std::bind_front(&PartitionWorker::answer, this));
        };
        hooks_.complete = std::bind_front(&PartitionWorker::complete, this);
        options.partition = &hooks_;
        FS_TRY(std::unique_ptr<EngineHost> engine, EngineHost::start(std::move(options)));
        engine_ = engine.release();
        return {};
    }

    Status restore(const EngineHostOptions& options, const Roster& roster)
    {
        const DataDirectory data = options.control.dataDirectory;
        disk_.keepPrivate(machine_.folder.path);
        FS_TRY_STATUS(disk_.createDirectories(data.path()));
        FS_TRY(const std::shared_ptr<void> lock, disk_.lock(data.lock()));
        FS_TRY_STATUS(withDeletionAdvice(bindPartition(disk_, options, roster), data.path()));
        const auto attempt = [&]() -> Status {
            if (!log_) {
                FS_TRY(PartitionLogOptions log, partitionLogOptions(disk_, options));
                log.epoch = epoch_.value;
                log.startMs = reporter_.wallNow();
                log.budget = options.edge.budget;
                log.onLostInput = std::bind_front(&PartitionWorker::noteLoss, this);
                log.replayBytesMax = [this] { return watch_->replayBytesMax(); };
                log.requestCheckpoints = [this] { checkpoints_.request(); };
                log_.emplace(disk_, random_, *options.edge.logs, std::move(log));
            }
            return losses_.restore(*log_);
        };
        for (;; std::this_thread::sleep_for(kRestoreAgain)) {
            Status status = attempt();
            const bool isLost = !status.ok() && status.error().reason == ErrorReason::kBrokerLoss
                                && log_ && log_->awaitsRepair();
            const bool again =
                isLost || (!status.ok() && status.error().code == Errc::kUnavailable);
            reporter_.post([this, problem = again ? status.error().message : ""] {
                if (problem_.empty() && !problem.empty()) machine_.log(LogLevel::kWarning, problem);
                problem_ = problem;
            });
            if (!again) return status;
            if (isLost) std::this_thread::sleep_for(kRepairTakes);
        }
    }

    void noteLoss(std::uint64_t records, const std::string& cause)
    {
        machine_.log(LogLevel::kWarning,
                     cause + ": continuing without " + std::to_string(records) + " records");
        lostRecords_ += records;
        checkpoints_.request();
    }

    Status complete(PosixDisk& disk, Env& control, Env& node, EngineOptions& engine)
    {
        FS_TRY_STATUS(meter_.watch(node));
        const auto threads = std::clamp<std::size_t>(
            WorkerPool::defaultCount() / engine.edge.partition.count, 1, kParserThreadsMax);
        engine.edge.makeWorkers = [threads](Env&) { return std::make_unique<WorkerPool>(threads); };
        engine.edge.replica = log_->replica();
        engine.edge.batchBytes = watch_->limitBatch(engine.edge.batchBytes);
        losses_.addCopies(disk, engine.edge);
        engine.edge.clusterTimes = [this] {
            const std::lock_guard lock(times_.mutex);
            return times_.tables;
        };
        engine.control.member = &log_->member();
        return EngineHost::runOn(control, [&] {
            return log_->start(control, [this](const Error& error) { fail(error); });
        });
    }

    void listen()
    {
        while (const std::optional<WorkerMessage> message = receiveWorkerMessage(STDIN_FILENO)) {
            EngineHost* const engine = engine_;
            if (message->kind == WorkerMessage::Kind::kStop) {
                // The engine would wait for its held batches.
                if (engine == nullptr || log_->holdsBatches()) break;
                CrashHandler::stopRestarting();
                engine->stop();
                stopAsked_ = true;
                stopAsked_.notify_all();
            } else if (message->kind == WorkerMessage::Kind::kTimes) {
                takeTimes(message->body);
            } else if (message->kind == WorkerMessage::Kind::kLosses) {
                losses_.takeReply(*message);
            } else if (engine != nullptr) {
                engine->network().send(message->label, kOutsideDoor, message->body);
            }
        }
        ::_exit(0);
    }

    void takeTimes(BytesView bytes)
    {
        Result<PartitionMessage> message = decodePartitionMessage(bytes);
        auto* const update = message.ok() ? std::get_if<TableUpdate>(&message->body) : nullptr;
        const std::lock_guard lock(times_.mutex);
        if (update != nullptr) times_.tables = std::move(update->times);
    }

    // Waits for the control strand, so that the machine kills a worker that hangs.
    void report()
    {
        EngineHost* const engine = engine_;
        const ClusterSnapshot summary =
            engine != nullptr ? summaryOf(*engine) : startingSummary(problem_);
        // A starting worker needs the reply.
        const WorkerMessage losses = losses_.report();
        if (std::exchange(lastLosses_, losses.body) != losses.body || engine == nullptr)
            send(losses);
        sendSummary(summary);
        reporter_.postAfter(nextSummaryIn(summary), [this] { report(); });
    }

    ClusterSnapshot summaryOf(EngineHost& engine)
    {
        ClusterSnapshot status = engine.snapshot();
        checkpoints_.update(engine, status);
        ClusterSnapshot summary = summarizeWorker(std::move(status));
        meter_.complete(summary);
        PartitionSnapshot& row = summary.partitions.front();
        row.logReplicas = watch_->replicas();
        if (lostRecords_ > 0 && row.problem.empty())
            row.problem = "up to " + std::to_string(lostRecords_.load())
                          + " records are lost: the source's broker deleted them before a "
                            "checkpoint covered them: this machine's log has their offsets";
        return summary;
    }

    void answer(const std::string& client, const SharedBytes& message)
    {
        reporter_.post([this, client, message] {
            send({WorkerMessage::Kind::kRelayed, client, Bytes(BytesView(message))});
        });
    }

    void sendSummary(const ClusterSnapshot& summary)
    {
        send({WorkerMessage::Kind::kSummary, {}, encode(summary)});
    }

    void send(const WorkerMessage& message)
    {
        const std::lock_guard lock(sending_);
        sendWorkerMessage(STDIN_FILENO, message, true);
    }

    // The machine logs the reason.
    [[noreturn]] void fail(const Error& error)
    {
        const bool fenced = log_ && error.code == Errc::kStale;
        const std::string folder = partitionFolder(machine_.folder.path, partition_);
        send({WorkerMessage::Kind::kFailure, std::to_string(fenced ? log_->fencedBy() : 0),
              withPartitionAdvice(error, folder).message});
        ::_exit(1);
    }

    const MachineOptions& machine_;
    std::uint32_t partition_;
    Epoch epoch_;
    PosixDisk disk_;
    SystemRandom random_;
    std::optional<PartitionLog> log_;
    std::unique_ptr<BrokerWatch> watch_;
    PartitionHooks hooks_;
    UrgentCheckpoints checkpoints_;
    std::atomic<std::uint64_t> lostRecords_{0};
    std::atomic<EngineHost*> engine_{nullptr};
    std::atomic<bool> stopAsked_{false};
    std::mutex sending_;
    struct {
        std::mutex mutex;
        std::vector<TableTime> tables;
    } times_;
    WorkerMeter meter_;
    StrandThread reporter_{"fs-report"};
    std::string problem_;  // on reporter_
    Bytes lastLosses_;     // on reporter_
    std::shared_ptr<BrokerLogs> logs_;
    WorkerLosses losses_{
        disk_,
        reporter_,
        {partitionFolder(machine_.folder.path, partition_), partition_, random_.next()}};
};

}  // namespace

Status runWorker(const MachineOptions& options, std::uint32_t partition, Epoch epoch)
{
    int type = 0;
    socklen_t size = sizeof type;
    if (::getsockopt(STDIN_FILENO, SOL_SOCKET, SO_TYPE, &type, &size) != 0
        || type != SOCK_SEQPACKET)
        return Error{Errc::kInvalid,
                     "--worker: only `foreshard serve` starts workers: remove the flag"};
    nameThisThread("foreshard-p" + std::to_string(partition));
    PartitionWorker(options, partition, epoch).run();
}

}  // namespace foreshard
