#include "engine/server/partition/worker_restore.h"

#include "engine/common/base/error_reason.h"
#include "engine/server/partition/partition_options.h"

namespace foreshard {

Status WorkerRestore::follow(const EngineHostOptions& options)
{
    FS_TRY(const PartitionLogOptions log, partitionLogOptions(disk_, options));
    return copyPartition(disk_, random_, *options.edge.logs, log, RestoreDepth::kBoxes);
}

Status WorkerRestore::claim(EngineHostOptions& options, Epoch epoch)
{
    if (!watch_) {
        options.edge.doors->onTracesAtRisk = [this] { checkpoints_.request(); };
        watch_ = std::make_unique<BrokerWatch>(options.edge, say_);
    }
    // The machine has the lock of an undivided job.
    if (!lock_ && options.edge.partition.isPartitioned()) {
        FS_TRY(lock_, disk_.lock(DataDirectory(options.control.dataDirectory).lock()));
    }
    FS_TRY_STATUS(attempt(options, epoch));
    watch_->measureNow();
    lock_.reset();
    return {};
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
