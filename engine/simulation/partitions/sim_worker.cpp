#include "engine/simulation/partitions/sim_worker.h"

#include "engine/cluster/membership/partition_count.h"
#include "engine/cluster/partition/coordinator/summary_pace.h"
#include "engine/cluster/partition/coordinator/worker_summary.h"
#include "engine/cluster/partition/producers/producer_route.h"
#include "engine/cluster/partition/repair/checkpoint_copies.h"
#include "engine/cluster/partition/savepoint/savepoint_worker.h"
#include "engine/common/base/error_reason.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/column_frame.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/senders.h"
#include "engine/connectors/sink/fan_out_target.h"
#include "engine/connectors/sink/sink_driver.h"
#include "engine/control/view/failover_model.h"
#include "engine/job/archive/archive.h"
#include "engine/job/archive/results.h"
#include "engine/simulation/message_text.h"
#include "engine/simulation/partitions/sim_preparation.h"
#include "engine/simulation/partitions/sim_worker_node.h"
#include "engine/simulation/shard_events.h"
#include "engine/simulation/sim_engine.h"
#include "engine/storage/control_log/assignment_core.h"

namespace foreshard::sim {
namespace {

std::uint64_t digestOfFrame(const FrameHeader& header)
{
    return SplitMix64(header.batch).next() ^ static_cast<std::uint64_t>(header.wallMs)
           ^ (header.lastOffset << 48U);
}

// Frames before the newest checkpoint are never delivered again, but `rebuild` reads them.
Status checkStoredFrames(const Archive& archive, const ClusterContext& cluster, std::uint64_t key)
{
    FS_TRY(const std::vector<FrameEntry> entries, archive.allFrames());
    for (const FrameEntry& entry : entries) {
        const auto delivered = cluster.digests.find({key, false, entry.shard, entry.n});
        if (delivered == cluster.digests.end()) continue;
        FS_TRY(const Frame frame, archive.read(entry));
        if (digestOfFrame(frame.header) != delivered->second)
            return Error{Errc::kCorrupt, "the stored frame " + std::to_string(entry.n) + " of "
                                             + nameOf(entry.shard) + " is not the delivered one"};
    }
    return {};
}

}  // namespace

SimWorker::SimWorker(ClusterContext& cluster, Options options)
    : cluster_(cluster),
      options_(std::move(options)),
      directory_(partitionFolder(options_.roster, options_.machine, options_.partition)),
      network_(cluster.world.sites().addNetwork()),
      process_(
          cluster.world.startProcess(directory_ + " epoch " + std::to_string(options_.epoch.value),
                                     {&options_.disk, &network_})),
      logs_(cluster.logsOf(storageOf(options_.roster), process_, options_.machine)),
      repository_(cluster.broker.repository(partitionKey(options_.roster, options_.partition),
                                            process_, options_.machine)),
      doors_(topicDoors({cluster.world, cluster.job.topics,
                         [this] { return brokerProbe()() && cluster_.hasInputOf(options_.roster); },
                         cluster.counts["cuts_read_again"]})),
      plain_(cluster.world.env(cluster.world.strand(process_, "worker"))),
      copied_(std::make_unique<CopiedRepository>(
          *repository_, plain_.disk, plain_.strand,
          CopiedRepository::Options{directory_, options_.partition, plain_.random.next()})),
      disk_(std::make_unique<RepositoryDisk>(plain_.disk, *copied_)),
      control_(cluster.world.strand(process_, "control")),
      services_([this](Routed routed) {
          options_.parent.post(std::bind_front(options_.route, std::move(routed)));
      })
{
    ++cluster.counts["workers_started"];
    if (options_.epoch == Epoch{}) ++cluster.counts["guests_started"];
    doors_->partition = {options_.partition, options_.roster.partitions};
    if (cluster.shapeOf(options_.partition).sink)
        network_.setTap([this](const auto& from, const auto& to, BytesView message) {
            observe(from, to, message);
        });
    openNode();
    control_.post([this] {
        if (options_.partition < options_.roster.partitions) return report();
        exit("the cluster no longer has the partition");
    });
}

SimWorker::~SimWorker() { cluster_.world.crash(process_, Ending::kKilled); }

std::function<bool()> SimWorker::brokerProbe() const
{
    return [this] { return cluster_.broker.isReachable(options_.machine); };
}

void SimWorker::openNode()
{
    World& world = cluster_.world;
    WorkerSeat seat{{world.strand(process_, "links"), *disk_, plain_.network, plain_.random},
                    services_,
                    options_.partition,
                    cluster_.roster.machines[options_.machine]};
    seat.onShardsArrived = [this] {
        plain_.strand.post([this] {
            core_.shardsArrived(plain_.strand.now());
            advance();
        });
    };
    node_ = std::make_unique<SimWorkerNode>(
        cluster_, outputStreamOf(options_.roster, options_.partition), std::move(seat),
        world.strand(process_, "node/"), directory_, [this](const Error& error) { fail(error); });
    envs_.control.emplace(Env{control_, *disk_, node_->links(), plain_.random});
    envs_.sink.emplace(Env{plain_.strand, plain_.disk, node_->links(), plain_.random});
    if (options_.epoch != Epoch{}) return;
    plain_.strand.post([this] {
        if (const Status started = startCopies(*copied_, {}); !started.ok()) fail(started.error());
    });
}

void SimWorker::assign(const PartitionAssignment& row)
{
    const Epoch before = core_.epoch();
    if (!core_.assign(row)) return control_.post([this] { exit("replaced"); });
    node_->links().assign(row);
    if (core_.epoch() == before) return;
    if (std::exchange(options_.epoch, row.epoch) == Epoch{}) ++cluster_.counts["guests_promoted"];
    Epoch& newest = cluster_.newestEpochs[partitionKey(options_.roster, options_.partition)];
    newest = std::max(newest, row.epoch);
    plain_.strand.postAfter(1ms * (plain_.random.next() % 50), [this] { advance(); });
}

void SimWorker::advance()
{
    const std::optional<WorkerCore::Next> next = core_.begin();
    if (!next) return;
    const auto finish = [this](Instant began, const Status& status) {
        const bool isLost = !status.ok() && cluster_.losesTails
                            && status.error().reason == ErrorReason::kBrokerLoss && log_
                            && log_->awaitsRepair();
        if (isLost) cluster_.namedLoss.note(status.error().message, cluster_.world.now());
        const WorkerCore::Reaction reaction =
            core_.finish({status, began, plain_.strand.now(), isLost});
        if (!reaction.status.ok()) return fail(reaction.status.error());
        if (reaction.isReadyToOwn) node_->links().reportReady();
        advance();
    };
    plain_.strand.postAfter(next->delay, [this, finish, step = next->step] {
        execute(step, std::bind_front(finish, plain_.strand.now()));
    });
}

void SimWorker::execute(WorkerStep step, const std::function<void(const Status&)>& done)
{
    switch (step) {
        case WorkerStep::kFollow:
            return done(follow());
        case WorkerStep::kBind:
            return done(disk_->createDirectories(directory_));
        case WorkerStep::kRestore:
            return done(restore());
        case WorkerStep::kAttach:
            owner_.preparation = std::make_unique<SimPreparation>(
                cluster_, SimPreparation::Worker{*this, plain_, *log_, *logs_, *repository_});
            return done({});
        case WorkerStep::kFencePredecessor: {
            const Status fenced = owner_.preparation->fenceLogs(plain_.random);
            if (fenced.ok() && options_.roster.change.step == GenerationStep::kSwitched)
                ++cluster_.counts["logs_retired"];
            return done(fenced);
        }
        case WorkerStep::kEmptySinks:
            return done(owner_.preparation->emptySinks(*repository_));
        case WorkerStep::kChangeSinks:
            return owner_.preparation->changeSinks(done);
        case WorkerStep::kLead:
            return done(startEngine());
    }
}

Status SimWorker::follow()
{
    FS_TRY(const PartitionLogOptions log, logOptions());
    FS_TRY_STATUS(copyPartition(*disk_, plain_.random, *logs_, log, RestoreDepth::kBoxes));
    ++cluster_.counts["logs_followed"];
    return {};
}

Result<PartitionLogOptions> SimWorker::logOptions()
{
    FS_TRY_STATUS(disk_->createDirectories(directory_));
    FS_TRY(const auto checkpoints, repository_->list());
    const ClusterShape& shape = cluster_.shapeOf(options_.partition);
    PartitionLogOptions log;
    log.dataDirectory = directory_;
    log.partition = options_.partition;
    log.epoch = options_.epoch.value;
    log.startMs = plain_.strand.wallNow();
    log.mustExist = !std::ranges::all_of(checkpoints, isJobRecord);
    log.schema = cluster_.schemaOf(options_.roster);
    log.doors = *doors_;
    log.retainBytes = shape.retainBytes;
    log.logSnapshotBytesMin = shape.logSnapshotBytesMin;
    log.snapshotBytes = std::min(log.snapshotBytes, shape.segmentBytesMax);
    log.log = [this](LogLevel, std::string_view text) {
        cluster_.world.note(directory_ + ": " + std::string(text));
    };
    return log;
}

Status SimWorker::restore()
{
    if (!log_) {
        FS_TRY(PartitionLogOptions log, logOptions());
        log_ = std::make_unique<PartitionLog>(*disk_, plain_.random, *logs_, std::move(log));
    }
    return log_->restore(options_.agent.losses().logEnd(options_.partition));
}

Status SimWorker::startSink()
{
    SinkDriver::Options sink;
    sink.open = [this](Env& env, const SinkTarget::Events& events) {
        TargetsByOutput targets;
        for (const std::size_t table : sinksOf(options_.roster))
            targets[cluster_.sinks[table].output].push_back(cluster_.sinks[table].open(
                options_.partition, env.strand, events, brokerProbe(), cluster_.sinkDownUntil));
        return fanOutByOutput(std::move(targets));
    };
    sink.onFailure = [this](const Error& error) { fail(error); };
    if (cluster_.losesCopies && !log_->hasAllBatches()) {
        log_->holdBatches();
        sink.onChecked = [this] { log_->releaseBatches(); };
        sink.nextShard = nextShard(log_->member().state().assignment);
    }
    owner_.sink = std::make_unique<SinkDriver>(*envs_.sink, std::move(sink));
    return owner_.sink->start();
}

Status SimWorker::startEngine()
{
    FS_TRY_STATUS(log_->start(*envs_.control, [this](const Error& error) { fail(error); }));
    FS_TRY_STATUS(startCopies(*copied_, log_->member().state().checkpoints.all()));
    FS_TRY_STATUS(startSink());
    owner_.chunks = listenForChunks(services_, plain_.strand, node_->links());
    SimEngine::Options engine;
    engine.dataDirectory = directory_;
    engine.shape = cluster_.shapeOf(options_.partition);
    engine.schema = cluster_.schemaOf(options_.roster);
    engine.seed = plain_.random.next();
    engine.doors.disk = [this](Disk& disk) {
        return std::make_unique<RepositoryDisk>(disk, *copied_);
    };
    engine.host = {process_, &*envs_.control, &log_->member(),
                   [](Env&, const auto& work) { return work(); }};
    engine.replay = doors_;
    node_->configure(engine);
    engine.adjust = [this](EngineOptions& options) {
        options.control.untilEnd = false;
        options.edge.boxes.syncEvery = Nanos::max();  // as in a real worker
        options.edge.replica = log_->replica();
        options.edge.partition = doors_->partition;
        options.edge.clusterTimes = [this] { return times_; };
        options.edge.logs = logs_;
        options.edge.latencyBudget = cluster_.shapeOf(options_.partition).records % 3 * 125ms;
        options.edge.pause = std::make_shared<SourcePause>();
        owner_.savepoints = std::make_unique<SavepointWorker>(
            control_, services_, log_->member(), options.edge.pause, log_->claimNumber());
        options.edge.parcelCopy = log_->parcelCopy();
        if (cluster_.losesCopies)
            options.edge.opened = [this](const BoxEnds& ends) {
                return owner_.sink->checkAgainst(ends);
            };
        // Small enough for senders to reach.
        const auto budget = std::make_shared<BrokerBudget>();
        budget->inboxBytes = 32U << 10U;
        options.edge.budget = budget;
        node_->complete(log_->claimNumber(), options);
        options.control.failover = std::make_shared<FailoverModel>(
            FailoverModel::Options{{}, node_->id(), true}, log_->member().state());
    };
    engine.onState = [this](EngineState state, const Error* error) {
        if (error != nullptr) fail(*error);
        if (state == EngineState::kDone) exit("stopped");
    };
    engine_ = std::make_unique<SimEngine>(cluster_.world, std::move(engine));
    FS_TRY_STATUS(engine_->start());
    node_->lead(*engine_, log_->member(), options_.roster);
    return {};
}

void SimWorker::report()
{
    ClusterSnapshot made = engine_ ? engine_->snapshot() : startingSummary(core_.problem());
    if (engine_) {
        node_->links().observe(made);
        made = summarizeWorker(std::move(made), node_->id());
    }
    control_.postAfter(nextSummaryIn(made), [this] { report(); });
    LossReport losses = log_ ? log_->losses() : LossReport{};
    if (engine_ && !losses.requests.empty())
        cluster_.namedLoss.note(made.source.problem, cluster_.world.now());
    copied_->addRequest(losses);
    options_.parent.post([this, losses, summary = std::move(made)]() mutable {
        options_.agent.losses().takeFromWorker(options_.partition, losses);
        options_.agent.workerReported(options_.partition, std::move(summary));
    });
}

void SimWorker::stop()
{
    control_.post([this] {
        if (core_.exitsOnStop(log_ && log_->holdsBatches())) return exit("stopped");
        plain_.network.send("operator", "control", encode(Command{.body = StopCommand{}}));
    });
}

void SimWorker::fail(const Error& error)
{
    if (!cluster_.world.alive(process_)) return;
    // The late claim of an earlier worker of the same epoch also fences.
    const bool fenced = error.reason == ErrorReason::kFenced;
    if (fenced) ++cluster_.counts["workers_fenced"];
    // A restore fails with a loss only if no local copy can repair the log.
    const bool mayLose = owner_.sink ? cluster_.losesTails : cluster_.losesCopies;
    const bool isLoss = (mayLose && error.reason == ErrorReason::kBrokerLoss)
                        || (cluster_.losesCopies && error.reason == ErrorReason::kNeedsResink);
    if (isLoss) cluster_.namedLoss.note(error.message, cluster_.world.now());
    // The next worker restores the frames for an older checkpoint, or names the loss.
    const bool fallsBack =
        cluster_.losesCopies && engine_ && error.code == Errc::kCorrupt
        && std::ranges::count(log_->member().state().checkpoints.all(),
                              CheckpointState::kInvalidated, &CheckpointInfo::state)
               > 0;
    if (!fenced && !isLoss && !fallsBack && !isZombie() && error.code != Errc::kNoSpace
        && error.code != Errc::kUnavailable)
        cluster_.violations.report("worker", directory_ + " has failed: " + error.message);
    exit(error.message, Epoch{fenced ? log_->fencedBy() : 0});
}

void SimWorker::exit(const std::string& reason, Epoch fencedBy)
{
    if (!cluster_.world.alive(process_)) return;
    cluster_.world.note(directory_ + " exits: " + reason);
    cluster_.world.crash(process_, Ending::kKilled);
    options_.parent.post([options = options_, reason, fencedBy] {
        options.destroy();
        options.agent.workerEnded(options.partition, reason, fencedBy);
    });
}

void SimWorker::relay(const std::string& client, const SharedBytes& command)
{
    // The name is already open if the client has asked before.
    static_cast<void>(plain_.network.open(
        client, options_.parent, [this, client](const auto&, SharedBytes answer) {
            options_.agent.workerAnswered(options_.partition, client, std::move(answer));
        }));
    if (isRunning()) node_->links().submit(client, command);
}

// Whatever any worker has delivered or emitted, every other one must reproduce.
void SimWorker::observe(const std::string& from, const std::string& to, BytesView message)
{
    if (cluster_.explain)
        cluster_.explain(stamp(cluster_.world.now()) + directory_ + ' ' + from + " -> " + to + ' '
                         + describeSealed(message));
    const auto compare = [this](bool output, ShardId shard, FrameNo n, std::uint64_t digest) {
        if (cluster_.losesCopies) return;  // a lost frame may have had no effect yet
        const std::uint64_t key = partitionKey(options_.roster, options_.partition);
        if (cluster_.digests.try_emplace({key, output, shard, n}, digest).first->second == digest)
            return;
        cluster_.violations.report(
            "replay", directory_ + (output ? " has other outputs" : " has other records")
                          + " in frame " + std::to_string(n) + " of " + nameOf(shard)
                          + " than an earlier owner");
    };
    const auto type = peekEnvelope(message).value().type;
    if (isZombie()) ++cluster_.counts["zombie_messages"];
    if (isFrameType(type)) {
        const FrameHeader header = decodeFrameHeader(message).value();
        compare(false, header.shard, header.n, digestOfFrame(header));
    } else if (static_cast<WireType>(type) == WireType::kOutputBatch) {
        const auto batch = std::get<OutputBatch>(decode(message).value());
        compare(true, batch.shard, batch.n, hashText(batch.packed));
    } else if (static_cast<WireType>(type) == WireType::kAssign) {
        const Seam seam = std::get<Assign>(decode(message).value()).seam;
        if (!seam.births.empty()) ++cluster_.counts["splits_assigned"];
        if (seam.takesFrom != kNoShard) ++cluster_.counts["merges_assigned"];
    }
}

std::uint32_t SimWorker::shards() const
{
    return isRunning() ? nextShard(log_->member().state().assignment).value : 0;
}

std::uint64_t SimWorker::restores() const
{
    const ClusterSnapshot status = isRunning() ? engine_->snapshot() : ClusterSnapshot{};
    std::uint64_t count = status.recoveriesDone + status.restoresDone;
    for (const ShardSnapshot& shard : status.shards)
        count += shard.epoch.value;
    return count;
}

Status SimWorker::addResults(RowCounts& rows) const
{
    FS_TRY(const auto job, compileJob(cluster_.schemaOf(options_.roster),
                                      cluster_.shapeOf(options_.partition).frameOutputBytes));
    FS_TRY(const Archive archive, Archive::open(*disk_, DataDirectory(directory_)));
    FS_TRY_STATUS(
        checkStoredFrames(archive, cluster_, partitionKey(options_.roster, options_.partition)));
    FS_TRY(const ResultTable table, readResults(*disk_, directory_, *job));
    ResultTable::Line line;
    for (std::size_t row = 0; row < table.size(); ++row) {
        table.line(row, line);
        countRow(rows, line.cells);
    }
    return {};
}

}  // namespace foreshard::sim
