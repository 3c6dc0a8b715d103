#include "engine/simulation/partitions/sim_preparation.h"

#include "engine/cluster/membership/partition_count.h"
#include "engine/job/archive/replay/output_replay.h"
#include "engine/job/directory/sink_output.h"
#include "engine/storage/control_log/single_control_log.h"

namespace foreshard::sim {
namespace {

std::uint32_t sinkStageOf(const CompiledJob& job)
{
    std::uint32_t stage = 0;
    while (job.routeOf(stage).to != OutputRoute::To::kSink)
        ++stage;
    return stage;
}

}  // namespace

SimPreparation::SimPreparation(ClusterContext& cluster, Worker worker)
    : PredecessorSteps(worker.self.options().roster, worker.self.options().partition),
      cluster_(cluster),
      worker_(worker),
      options_(worker.self.options())
{
}

Result<std::shared_ptr<BrokerLogs>> SimPreparation::openOldLogs()
{
    return cluster_.logsOf(options_.roster.change.generation, worker_.self.process(),
                           options_.machine);
}

Result<std::shared_ptr<Repository>> SimPreparation::openFirstRepository()
{
    return cluster_.broker.repository(partitionKey(options_.roster, 0), worker_.self.process(),
                                      options_.machine);
}

Result<std::uint64_t> SimPreparation::streamIn(const SinkUri& sink)
{
    SharedSink& table = cluster_.sinkAt(sink);
    // A real table has the progress of partition 0 before any row.
    for (std::uint32_t i = 0; sink.partition == 0 && i < kSimPartitionsMax; ++i)
        if (const std::uint64_t stream = table.progressOf(i).stream; stream != 0)
            return stream - (partitionStream(0, i) - partitionStream(0, 0));
    return table.progressOf(sink.partition).stream;
}

Status SimPreparation::empty(const Emptying& emptying)
{
    FS_TRY_STATUS(checkOwnership());
    ++cluster_.counts["sinks_emptied"];
    cluster_.sinkAt(emptying.sink).clear();
    return {};
}

void SimPreparation::changeSinks(std::function<void(const Status&)> done)
{
    done_ = std::move(done);
    advance();
}

void SimPreparation::advance()
{
    Status status = !change_ && cluster_.changesSinks ? readRecord() : Status{};
    if (!refusal_.ok()) return done_(refusal_);
    if (status.ok() && change_ && change_->step() != JobChangeCore::Step::kDone) {
        status = takeStep(*change_);
        if (status.ok()) return;
    }
    if (status.ok() || status.error().code != Errc::kUnavailable) return done_(status);
    worker_.env.strand.postAfter(100ms, [this] { advance(); });
}

Status SimPreparation::readRecord()
{
    FS_TRY(const auto objects, worker_.repository.list());
    FS_TRY(std::optional<JobRecord> record, readJobRecord(worker_.repository, objects));
    if (!record) return {};
    if (!record->complete) ++cluster_.counts["sink_changes_continued"];
    const Roster& roster = options_.roster;
    Result<JobChangeCore> change = JobChangeCore::begin(
        std::move(*record), {worker_.log.claimNumber(), roster.version, cluster_.sinkUrisOf(roster),
                             cluster_.schemaOf(roster)});
    if (change.ok())
        change_ = std::move(*change);
    else
        refusal_ = change.error();
    return {};
}

Status SimPreparation::takeStep(JobChangeCore& change)
{
    using Step = JobChangeCore::Step;
    switch (change.step()) {
        case Step::kStoreBegun:
        case Step::kStoreComplete:
            putJobRecord(worker_.repository, worker_.env.strand, change.record(),
                         worker_.env.random.next(), [this, &change](const Status& /*stored*/) {
                             removeReplacedRecords(worker_.repository, change.record());
                             endStep(change);
                         });
            return {};
        case Step::kCheckOwner:
            FS_TRY_STATUS(checkOwnership());
            break;
        case Step::kFillSinks:
            FS_TRY_STATUS(fillSinks(change.sinks().added));
            break;
        case Step::kApplyLimits:
        case Step::kDone:
            break;
    }
    endStep(change);
    return {};
}

// Each step takes a while, so that faults fall between the steps.
void SimPreparation::endStep(JobChangeCore& change)
{
    change.advance();
    worker_.env.strand.postAfter(1ms * (worker_.env.random.next() % 200), [this] { advance(); });
}

Status SimPreparation::fillSinks(const std::vector<SinkUri>& added)
{
    const std::uint32_t partition = options_.partition;
    const PartitionLogOptions log = cluster_.copyOptions(options_.roster, partition);
    RepositoryDisk disk(worker_.env.disk, worker_.repository);
    FS_TRY_STATUS(
        copyPartition(disk, worker_.env.random, worker_.logs, log, RestoreDepth::kHistory));
    FS_TRY(const ControlState known, SingleControlLog::read(disk, log.dataDirectory));
    FS_TRY(const auto boxes, disk.list(DataDirectory(log.dataDirectory).boxes()));
    if ((known.assignment.ended.empty() || boxes.empty())
        && std::ranges::all_of(known.checkpoints.all(), [](auto& one) { return one.n == 0; }))
        return {};
    FS_TRY(const auto job, compileJob(log.schema, cluster_.shapeOf(partition).frameOutputBytes));
    FS_TRY(const Archive archive, Archive::open(disk, log.dataDirectory));
    for (const SinkUri& sink : added) {
        const SinkOutput rows =
            sink.output.empty() ? SinkOutput{} : sinkOutputOf(log.schema, sink.output).value();
        const OutputReplay replay(*job, known,
                                  sink.output.empty() ? sinkStageOf(*job) : rows.stage);
        FS_TRY_STATUS(replay.checkFrames(archive));
        const auto take = [&](OutputBatch batch) {
            if (!sink.output.empty()) batch.columns = rows.layout.cellLines();
            batch.stream = outputStreamOf(options_.roster, partition);
            ++cluster_.counts["outputs_replayed"];
            return cluster_.sinkAt(sink).catchUp(partition, batch);
        };
        WorkCount work;
        FS_TRY_STATUS(replay.all(archive, take, work));
    }
    return {};
}

}  // namespace foreshard::sim
