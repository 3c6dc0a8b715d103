#include "engine/simulation/partitions/sim_preparation.h"

#include "engine/cluster/partition/log/generation_fence.h"
#include "engine/common/base/error_reason.h"
#include "engine/job/archive/output_replay.h"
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

std::vector<SinkUri> sinkUrisOf(const Roster& roster)
{
    std::vector<SinkUri> uris;
    for (const std::size_t sink : sinksOf(roster))
        uris.emplace_back().uri = "postgres:simulated?table=t" + std::to_string(sink);
    return uris;
}

SimPreparation::SimPreparation(ClusterContext& cluster, Worker worker,
                               std::function<void(const Status&)> done)
    : cluster_(cluster),
      worker_(worker),
      options_(worker.self.options()),
      done_(std::move(done)),
      nextOldLog_(options_.partition)
{
}

void SimPreparation::advance()
{
    Status status = retireLogs();
    if (status.ok() && !change_ && cluster_.changesSinks) status = readRecord();
    if (!refusal_.ok()) return done_(refusal_);
    if (status.ok() && change_ && change_->step() != JobChangeCore::Step::kDone) {
        status = takeStep(*change_);
        if (status.ok()) return;
    }
    if (status.ok() || status.error().code != Errc::kUnavailable) return done_(status);
    worker_.env.strand.postAfter(100ms, [this] { advance(); });
}

Status SimPreparation::retireLogs()
{
    const GenerationChange& previous = options_.roster.change;
    if (previous.step != GenerationStep::kSwitched) return {};
    const auto logs =
        cluster_.logsOf(previous.generation, worker_.self.process(), options_.machine);
    for (; nextOldLog_ < previous.partitions; nextOldLog_ += options_.roster.partitions) {
        const std::unique_ptr<BrokerLog> log = logs->open("p-" + std::to_string(nextOldLog_));
        Status status = partition_log::retireLog(*log, worker_.env.random);
        if (!status.ok() && status.error().code == Errc::kUnavailable) return status;
        if (status.ok()) ++cluster_.counts["logs_retired"];
    }
    return {};
}

Status SimPreparation::readRecord()
{
    FS_TRY(const auto objects, worker_.repository.list());
    FS_TRY(std::optional<JobRecord> record, readJobRecord(worker_.repository, objects));
    if (!record) return {};
    if (!record->complete) ++cluster_.counts["sink_changes_continued"];
    const Roster& roster = options_.roster;
    Result<JobChangeCore> change = JobChangeCore::begin(
        std::move(*record),
        {worker_.log.claimNumber(), roster.version, sinkUrisOf(roster), cluster_.schemaOf(roster)});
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
        case Step::kCheckOwner: {
            FS_TRY(const bool owns, worker_.log.isOwner(worker_.logs));
            if (!owns)
                return Error{Errc::kStale, "another worker owns the partition",
                             ErrorReason::kFenced};
            break;
        }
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
    const OutputReplay replay(*job, known, sinkStageOf(*job));
    FS_TRY_STATUS(replay.checkFrames(archive));
    const auto take = [&](const OutputBatch& batch) -> Status {
        for (const SinkUri& sink : added)
            cluster_.sinks[static_cast<std::size_t>(sink.uri.back() - '0')].catchUp(partition,
                                                                                    batch);
        ++cluster_.counts["outputs_replayed"];
        return {};
    };
    WorkCount work;
    return replay.all(archive, take, work);
}

}  // namespace foreshard::sim
