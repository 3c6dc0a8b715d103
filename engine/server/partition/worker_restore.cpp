#include "engine/server/partition/worker_restore.h"

#include "engine/common/base/error_reason.h"
#include "engine/server/partition/partition_options.h"

#include <thread>

namespace foreshard {
namespace {

constexpr Nanos kRestoreAgain = 100ms;
constexpr Nanos kRepairTakes = 400ms;

}  // namespace

bool WorkerRestore::follow(const EngineHostOptions& options)
{
    const Instant began = clock_.now();
    if (!pace_.isDue(began)) return false;
    const Status followed = [&]() -> Status {
        FS_TRY(const PartitionLogOptions log, partitionLogOptions(disk_, options));
        return copyPartition(disk_, random_, *options.edge.logs, log, RestoreDepth::kBoxes);
    }();
    if (!followed.ok())
        say_(LogLevel::kWarning, followed.error().during("prepare to take over").message);
    return pace_.passed(began, clock_.now(), followed.ok());
}

Status WorkerRestore::claim(EngineHostOptions& options, Epoch epoch)
{
    options.edge.doors->onTracesAtRisk = [this] { checkpoints_.request(); };
    watch_ = std::make_unique<BrokerWatch>(options.edge, say_);
    std::shared_ptr<void> lock;  // the machine has that of an undivided job
    if (options.edge.partition.isPartitioned()) {
        FS_TRY(lock, disk_.lock(DataDirectory(options.control.dataDirectory).lock()));
    }
    for (;; std::this_thread::sleep_for(kRestoreAgain)) {
        Status status = attempt(options, epoch);
        const bool isLost = !status.ok() && status.error().reason == ErrorReason::kBrokerLoss
                            && log_ && log_->awaitsRepair();
        const bool again = isLost || (!status.ok() && status.error().code == Errc::kUnavailable);
        if (again && problem().empty()) say_(LogLevel::kWarning, status.error().message);
        problem_.store(std::make_shared<std::string>(again ? status.error().message : ""));
        if (status.ok()) watch_->measureNow();
        if (!again) return status;
        foundLoss_ = foundLoss_ || isLost;
        if (isLost) std::this_thread::sleep_for(kRepairTakes);
    }
}

Status WorkerRestore::attempt(const EngineHostOptions& options, Epoch epoch)
{
    if (!log_) {
        FS_TRY(PartitionLogOptions log, partitionLogOptions(disk_, options));
        log.epoch = epoch.value;
        log.startMs = clock_.wallNow();
        log.budget = options.edge.budget;
        log.onLostInput = std::bind_front(&WorkerRestore::noteLoss, this);
        log.replayBytesMax = [this] { return watch_->replayBytesMax(); };
        log.replicas = [this] { return watch_->replicas(); };
        log.requestCheckpoints = [this] { checkpoints_.request(); };
        log_.emplace(disk_, random_, *options.edge.logs, std::move(log));
        logMade_ = true;
    }
    return losses_.restore(*log_);
}

void WorkerRestore::noteLoss(std::uint64_t records, const std::string& cause)
{
    say_(LogLevel::kWarning,
         cause + ": continuing without " + std::to_string(records) + " records");
    lostRecords_ += records;
    checkpoints_.request();
}

void WorkerRestore::update(EngineHost& engine, const ClusterSnapshot& status,
                           PartitionSnapshot& row)
{
    checkpoints_.update(engine, status);
    row.logReplicas = watch_->replicas();
    if (lostRecords_ > 0 && row.problem.empty())
        row.problem = "up to " + std::to_string(lostRecords_.load())
                      + " records are lost: the source's broker deleted them before a "
                        "checkpoint covered them: this machine's log has their offsets";
}

}  // namespace foreshard
