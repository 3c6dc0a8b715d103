#include "engine/server/partition/worker_restore.h"

#include "engine/common/base/error_reason.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/query/pipeline/table/describe_job.h"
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
    const Instant began = clock_.now();
    measured_.reread = {};
    FS_TRY_STATUS(attempt(options, epoch));
    measured_.rereadTime = clock_.now() - began;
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
        log.onFetched = [&work = measured_.reread](const PartitionLogOptions::Fetched& batch) {
            work.frames += static_cast<double>(batch.frames);
            work.bytes += static_cast<double>(batch.loggedBytes);
            work.sourceRecords += static_cast<double>(batch.sourceRecords);
        };
        log.replayBytesMax = [this] { return watch_->replayBytesMax(); };
        log.replicas = [this] { return watch_->replicas(); };
        log.requestCheckpoints = [this] { checkpoints_.request(); };
        log_.emplace(disk_, random_, *options.edge.logs, std::move(log));
        logMade_ = true;
    }
    return losses_.restore(*log_);
}

std::shared_ptr<FailoverModel> WorkerRestore::makeFailoverModel(const EngineOptions& engine)
{
    FailoverModel::Options options = measured_;
    const StreamSchema& schema = engine.edge.schema;
    if (const Result<JobDescription> job = describeJob(schema); job.ok())
        options.stages = job->stages;
    options.homeNode = engine.control.homeNode.value_or(NodeId{});
    for (std::size_t i = 0; i == 0 || i < schema.sources.size(); ++i)
        options.rereadsSource = options.rereadsSource || isBrokerUri(sourceText(schema, i));
    ReplicatedLog& member = log()->member();
    options.store = [&member](BlobWritten blob) {
        member.propose(std::move(blob), 0, [](const auto& /*outcome*/) {});
    };
    return std::make_shared<FailoverModel>(std::move(options), member.state());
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
