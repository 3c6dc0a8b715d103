#include "engine/server/partition/worker/worker_restore.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/env/real/helper_thread.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/server/partition/measured_reread.h"
#include "engine/server/partition/partition_options.h"

#include <thread>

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
    if (!lock_) {
        FS_TRY(lock_, disk_.lock(DataDirectory(options.control.dataDirectory).lock()));
    }
    const Instant began = clock_.now();
    atStart_ = {};
    FS_TRY_STATUS(attempt(options, epoch));
    atStart_.time = clock_.now() - began;
    watch_->measureNow();
    lock_.reset();
    return {};
}

Status WorkerRestore::attempt(const EngineHostOptions& options, Epoch epoch)
{
    if (!log_) {
        FS_TRY(PartitionLogOptions log, partitionLogOptions(disk_, options));
        removeRehearsal(log.dataDirectory);
        rehearsed_ = {options.edge.logs, log, {}};
        log.epoch = epoch.value;
        log.startMs = clock_.wallNow();
        log.budget = options.edge.budget;
        log.onLostInput = std::bind_front(&WorkerRestore::noteLoss, this);
        countFetchedWork(log, atStart_.work);
        log.replayBytesMax = [this] { return watch_->replayBytesMax(); };
        log.replicas = [this] { return watch_->replicas(); };
        log.requestCheckpoints = [this] { checkpoints_.request(); };
        log_.emplace(disk_, random_, *options.edge.logs, std::move(log));
        logMade_ = true;
    }
    return losses_.restore(*log_);
}

std::shared_ptr<FailoverModel> WorkerRestore::makeFailoverModel(const EngineOptions& engine,
                                                                Strand& control)
{
    FailoverModel::Options options{.atStart = atStart_};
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
    options.rehearse = [this, &control] {
        startHelperThread("fs-rehearsal", [this, &control] { rehearse(control); }).detach();
    };
    rehearsed_.model = std::make_shared<FailoverModel>(std::move(options), member.state());
    return rehearsed_.model;
}

void WorkerRestore::rehearse(Strand& control) const
{
    // Partitions with equal load would otherwise compete for the broker and the processors.
    std::this_thread::sleep_for(rehearsed_.options.partition % 10 * 3s);
    const Result<Reread> reread = rehearseReread(*rehearsed_.logs, rehearsed_.options, clock_);
    if (reread.ok())
        say_(LogLevel::kInfo,
             "rehearsed a recovery: rereading took " + std::to_string(reread->time / 1ms) + " ms");
    else
        say_(LogLevel::kInfo, "the rehearsal of a recovery failed, so the estimate is unchanged: "
                                  + reread.error().withoutAdvice().message);
    control.post([model = rehearsed_.model, done = reread.ok() ? *reread : Reread{}] {
        model->noteRehearsal(done);
    });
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
