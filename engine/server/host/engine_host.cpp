#include "engine/server/host/engine_host.h"

#include "engine/server/host/engine_sink_door.h"
#include "engine/server/host/kept_log.h"
#include "engine/server/host/partition_hooks.h"
#include "engine/server/host/predictor_model.h"
#include "engine/server/host/state_memory.h"
#include "engine/server/host/usage_meter.h"
#include "engine/common/model/job/job_traits.h"
#include "engine/common/base/crc32c.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/job/directory/sink_check.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/job/directory/member_binding.h"
#include "engine/job/directory/resink.h"
#include "engine/job/directory/sink_output.h"
#include "engine/job/directory/source_guard.h"
#include "engine/common/env/real/background_priority.h"
#include "engine/common/env/real/crash_handler.h"
#include "engine/common/env/real/files/lock_probe.h"
#include "engine/common/env/real/process_stats.h"
#include "engine/common/env/real/time_account.h"
#include "engine/common/env/real/worker_pool.h"
#include "engine/common/env/repository.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/storage/history/history_store.h"
#include "engine/common/model/data_directory.h"
#include "engine/forecast/predict/torch_forecaster.h"
#include "engine/connectors/sink/sink_driver.h"
#include "engine/connectors/source/source_doors.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/senders.h"

#include <algorithm>
#include <future>
#include <thread>
#include <unistd.h>

namespace foreshard {
namespace {

// How long the destructor waits for the model, for programs that continue after their engine.
constexpr Nanos kModelPatience = 1s;
// Opening LibTorch costs about a second of CPU time, which a shorter run should not pay.
constexpr Nanos kModelLoadDelay = 5s;

// Per shard, so that all of them together stay below a quarter of a gigabyte, or 1 GiB with the
// greatest number of shards.
std::uint64_t outputBytesMax(std::uint32_t shards)
{
    constexpr std::uint64_t kAll = 256U << 20U;
    constexpr std::uint64_t kMin = 256U << 10U;
    constexpr std::uint64_t kMax = 4U << 20U;
    return std::clamp<std::uint64_t>(kAll / std::max(1U, shards), kMin, kMax);
}

// Per shard, so that all of them together do not overload the sink.
std::uint64_t outputWindowBytes(std::uint32_t shards)
{
    return std::max(OutputCore::kWindowBytes, SinkDriver::kUnderWayMax / 2 / std::max(4U, shards));
}

// A SQL job recomputes the same outputs from its buffer boxes. If they are synced and the only
// copy to recover from, a frame is as safe as a checkpoint, and its outputs need not wait for one.
// The same holds for a partition, whose frames are in its log and in the synced copy of that log,
// unless a restore may give frames up.
SinkMode releaseModeOf(const EngineHostOptions& options, Disk& disk)
{
    const EdgeOptions& edge = options.edge;
    const bool isSynced = edge.boxes.syncEvery == Nanos{0} && !edge.replica
                          && options.partition == nullptr && disk.repository() == nullptr;
    const bool isLogged = edge.partition.isPartitioned() && !edge.skipsLostInput;
    const bool framesAreCommitted = traitsOf(edge.schema).logsDerivedRows && (isSynced || isLogged);
    return framesAreCommitted ? SinkMode::kImmediate : options.sink.mode;
}

// A frame costs the same with few records: the more shards, the longer the batches.
std::uint64_t batchBytes(std::uint32_t shards)
{
    constexpr std::uint64_t kForEach = 16U << 10U;
    constexpr std::uint64_t kMin = 4U << 20U;
    constexpr std::uint64_t kMax = 16U << 20U;
    return std::clamp(shards * kForEach, kMin, kMax);
}

std::string sinkNamesOf(const EngineHostOptions& options)
{
    const Result<JobDescription> job = describeJob(options.edge.schema);
    std::string names;
    for (const SinkUri& sink : sinkSettingsOf(options).sinks) {
        names.append(names.empty() ? "" : ", ").append(sink.uri);
        if (!job.ok() || job->outputs.size() <= 1) continue;
        names += (sink.uri.find('?') == std::string::npos ? "?view=" : "&view=") + sink.output;
    }
    return names;
}

// Everything but the callbacks into the host.
EngineOptions engineOptionsOf(const EngineHostOptions& options, const OpenDirectory& directory,
                              Disk& disk)
{
    EngineOptions engine;
    engine.control = options.control;
    engine.edge = options.edge;
    engine.edge.makeWorkers = [](Env&) { return std::make_unique<WorkerPool>(); };
    engine.edge.batchBytes = batchBytes(options.control.shards);
    // So that a shard gets its share of a batch in one frame. With a sink, a frame's rows are
    // limited.
    if (directory.stream == 0) engine.edge.frameBytes *= 4;
    engine.edge.boxes.compacts = traitsOf(options.edge.schema).logsDerivedRows;
    if (engine.edge.boxes.compacts && !options.edge.replica && options.partition == nullptr) {
        engine.edge.linksFrames = true;
        // The frames that wait for a node then stay in the cache.
        engine.edge.backlogBytesMax =
            std::min(engine.edge.backlogBytesMax, engine.edge.boxes.cacheBytesMax / 4 * 3);
    }
    engine.control.slowsWhenIdle = engine.edge.slowsWhenIdle = true;
    if (options.partition == nullptr)
        engine.edge.feedsPredictor = options.predictor || !options.predictorEndpoint.empty();
    engine.operatorSpec = options.operatorSpec;
    engine.operatorTimeout = options.operatorTimeout;
    ControlOptions& control = engine.control;
    if (options.partition == nullptr)
        control.usage = std::bind_front(
            &UsageMeter::read,
            std::make_shared<UsageMeter>(control.dataDirectory, UsageMeter::Scope::kProcess));
    control.readTime = timeOfEngine();
    control.memoryTotalBytes = memoryTotalBytes();
    control.members = std::max(1U, options.members);
    control.membersElsewhere = !options.membersEndpoint.empty();
    const DataDirectory names = DataDirectory::names();
    control.keptFiles = {names.lock(), names.schema()};
    if (disk.repository() != nullptr) control.keptFiles.emplace_back(kRepositoryNote);
    if (directory.stream != 0) control.keptFiles.push_back(names.sinkBinding());
    if (directory.stream != 0) control.sinkUri = sinkNamesOf(options);
    control.sinkMode = options.sink.mode;
    NodeOptions& node = engine.node;
    node.outputs.on = directory.stream != 0;
    node.outputs.stream = directory.stream;
    node.outputs.mode = releaseModeOf(options, disk);
    control.outputsAwaitCheckpoints = node.outputs.mode == SinkMode::kCommitted;
    node.outputs.windowBytes = outputWindowBytes(control.shards);
    node.outputs.pendingBytesMax = outputBytesMax(control.shards);
    node.sharesEdgeMemory = true;
    node.rssBytes = readRssBytes;
    limitStateMemory(engine, options.stateMemory);
    return engine;
}

// Missing or damaged files fail without LibTorch, so even a short run reports them. The console has
// chosen the moment itself.
Nanos modelLoadDelay(const EngineHostOptions& options, Disk& disk)
{
    const bool delayed =
        !options.predictorWaits && readModel(disk, options.modelPath, options.modelKeys).ok();
    return delayed ? kModelLoadDelay : Nanos{0};
}

}  // namespace

Result<std::unique_ptr<EngineHost>> EngineHost::start(EngineHostOptions options)
{
    const TimeAccountScope timed;
    std::unique_ptr<EngineHost> host(new EngineHost(std::move(options)));
    FS_TRY_STATUS(host->openDoors());
    const Status started = host->startParts();
    if (started.ok()) return host;
    // Others use its strands until the process ends.
    if (host->options_.partition != nullptr) static_cast<void>(host.release());
    return started.error();
}

Status EngineHost::openDoors()
{
    if (const auto& doors = options_.edge.doors; doors && !doors->runsAlone)
        doors->log = options_.control.log;
    if (const PartitionHooks* const worker = options_.partition) {
        disk_ = worker->disk;
        network_ = worker->wires;
        sinkDoor_ = worker->makeNetwork();
        return openDirectory();
    }
    options_.control.readLog = keepLogInMemory(options_.control.log);
    disk_ = std::make_shared<PosixDisk>();
    FS_TRY_STATUS(openDirectory());
    disk_->startThreads();
    // The network's thread outlives the parts, the strand of the hang watch does not.
    options_.security.refused = [this](const KeyRefusal& refusal) {
        watchStrand_->post([this, text = refusal.text] {
            if (state() != EngineState::kRunning) return;
            withControl([text](ControlDriver& control) { control.turnedAway(text); });
        });
    };
    network_ = std::make_shared<ZmqNetwork>(options_.security);
    if (options_.sink.kind != SinkUri::Kind::kZmq) return {};
    FS_TRY(const auto stream, describeForSink(*disk_, sinkSettingsOf(options_), directory_.stream,
                                              options_.sink.output));
    FS_TRY(sinkDoor_, openSinkDoor(*network_, options_.control.dataDirectory, stream));
    return {};
}

NodeJob EngineHost::nodeJob() const
{
    return {options_.edge.schema,
            options_.operatorSpec,
            options_.operatorTimeout.count(),
            directory_.stream,
            releaseModeOf(options_, *disk_),
            outputBytesMax(options_.control.shards),
            {},
            options_.stateMemory,
            {},
            options_.partition != nullptr ? crc32c(sinkNamesOf(options_)) : 0};
}

EngineHost::EngineHost(EngineHostOptions options) : options_(std::move(options)) {}

EngineHost::~EngineHost()
{
    if (close()) return;
    background_.learner.end(kModelPatience);
    background_.advisor.end(kModelPatience);
    model_.end(kModelPatience);
}

void EngineHost::stopStrands()
{
    for (StrandThread* strand : {edgeStrand_.get(), queryStrand_.get(), predictorStrand_.get(),
                                 controlStrand_.get(), sinkStrand_.get()}) {
        if (strand != nullptr) strand->stop();
    }
    for (const std::vector<Seat>* seats : {&members_, &nodes_}) {
        for (const Seat& seat : *seats) {
            if (seat.strand) seat.strand->stop();
        }
    }
    // The hang watch stops last: a node whose operator hangs does not stop by itself.
    if (watchStrand_) watchStrand_->stop();
    if (history_) history_->stop();
}

bool EngineHost::close(const Status& verdict)
{
    model_.callOff();  // so that the predictor's strand comes back from it
    background_.learner.callOff();
    background_.advisor.callOff();
    if (parts_ && parts_->query() != nullptr) parts_->query()->end();
    stopStrands();
    if (history_ && state() == EngineState::kDone) history_->sampleStages();
    if (background_.alerts) background_.alerts->stop(outcome().ok() ? verdict : outcome());
    if (disk_) disk_->endWork();
    // No strand runs any more, so the parts may be destroyed on this thread; the doors follow.
    const bool began = parts_ && parts_->began();
    parts_.reset();
    background_.alerts.reset();
    memberDoor_.reset();
    if (history_) history_->close();
    sink_.reset();
    sinkDoor_.reset();
    network_.reset();
    disk_.reset();  // waits for what is still being written
    // A start that was refused has changed nothing.
    const bool done = state() == EngineState::kDone;
    if (directory_.lock && (done || (directory_.wasSealed && !began))) {
        const BoxStore::Options& boxes = options_.edge.boxes;
        const bool shrinks = boxes.compress || traitsOf(options_.edge.schema).logsDerivedRows;
        sealDirectory(options_.control.dataDirectory, boxes.syncEvery.count() > 0,
                      options_.control.log, done && shrinks ? options_.compressOn : nullptr,
                      !boxes.compress);
    }
    if (directory_.lock && done) {
        const Status published = publishSinks(sinkSettingsOf(options_));
        if (!published.ok()) stateChanged(EngineState::kFailed, &published.error());
    }
    directory_.lock.reset();
    // The model comes last: nothing else depends on it.
    const bool idle = background_.learner.end(Nanos{0}) && background_.advisor.end(Nanos{0});
    return model_.end(Nanos{0}) && idle;
}

Status EngineHost::openDirectory()
{
    ControlOptions& control = options_.control;
    DirectorySettings wanted{sinkSettingsOf(options_), options_.adoptSource, control.log};
    if (options_.shardsGiven) wanted.shards = control.shards;
    if (options_.partition != nullptr) wanted.cluster = options_.partition->stream;
    wanted.repository = options_.repository;
    wanted.members = options_.members;
    wanted.membersElsewhere = !options_.membersEndpoint.empty();
    wanted.reserveBytes = control.reserveBytes;
    FS_TRY_STATUS(prepareDirectory(*disk_, random_, wanted, directory_));
    options_.members = directory_.members;
    control.endedWell = directory_.wasSealed;
    // There is a box for every node that an earlier start allowed.
    control.nodesMax = std::max(control.autoscale.maxNodes, directory_.boxes);
    options_.edge.schema = directory_.schema;
    if (directory_.shards == 0) control.endedWell = true;  // nothing is left to recover
    if (directory_.shards == 0) return {};
    if (!options_.nodesGiven) control.nodes = directory_.nodes;
    control.shards = directory_.shards;
    options_.edge.boxes.boxes = directory_.boxes;
    return {};
}

std::unique_ptr<Env> EngineHost::envOn(Strand& strand)
{
    Network& network = sinkDoor_ ? *sinkDoor_ : *network_;
    return std::make_unique<Env>(Env{strand, *disk_, network, random_});
}

Status EngineHost::runOn(Env& env, const std::function<Status()>& work)
{
    std::promise<Status> promise;
    env.strand.post([&] { promise.set_value(work()); });
    return promise.get_future().get();
}

EngineOptions EngineHost::engineOptions()
{
    EngineOptions engine = engineOptionsOf(options_, directory_, *disk_);
    ControlOptions& control = engine.control;
    control.memberRemoved = [this](std::uint32_t member) {
        if (memberDoor_) memberDoor_->forget(MemberId{member});
    };
    control.onState = [this](EngineState s, const Error* e) { stateChanged(s, e); };
    if (witness_) {
        control.marks = witness_->marks();
        control.marksTaken = [this] { witness_->clear(); };
    }
    engine.edge.opened = [this](BoxEnds ends) -> Status {
        if (options_.edge.opened) FS_TRY_STATUS(options_.edge.opened(ends));
        // A sink that 0.4.0 has started empty lists the shard of the source, which has no outputs.
        for (BoxEnd& end : ends)
            if (end.shard == ShardId{} && traitsOf(options_.edge.schema).logsDerivedRows)
                end.n = UINT64_MAX;
        return sink_ ? runOn(*sinkEnv_, [&] { return sink_->checkAgainst(ends); }) : Status{};
    };
    EngineHistory::Options history{options_.historyBytes, options_.partition != nullptr};
    history_ = EngineHistory::open(std::move(history), parts_, *network_, control);
    if (options_.partition == nullptr) background_.alerts.emplace(options_.alerts, control);
    return engine;
}

EngineSeats EngineHost::seats()
{
    EngineSeats seats;
    seats.control = {controlEnv_.get()};
    for (const Seat& member : members_)
        seats.control.push_back(member.env.get());
    seats.edge = edgeEnv_.get();
    seats.query = queryEnv_.get();
    for (const Seat& node : nodes_)
        seats.nodes.push_back(node.env.get());
    if (options_.partition != nullptr) seats.nodesElsewhere = options_.partition->nodes;
    seats.run = runOn;
    seats.pulse = [this](NodeId id) { return pulseOf(id); };
    seats.watchOf = [this](NodeId id) { return operatorWatchOf(witness_->slot(id)); };
    seats.startAgain = [this](NodeId id) { parts_->startNode(id); };
    seats.controlRuns = [this] {
        if (history_) history_->start();
        if (witness_) watchHangs();  // before the first node may hang
    };
    seats.nodeFailed = [this](const Error& error) { stateChanged(EngineState::kFailed, &error); };
    return seats;
}

Status EngineHost::startParts()
{
    controlStrand_ = std::make_unique<StrandThread>("fs-control");
    edgeStrand_ = std::make_unique<StrandThread>("fs-edge");
    queryStrand_ = std::make_unique<StrandThread>("fs-query");
    if (options_.partition != nullptr) queryStrand_->post(useBackgroundPriority);
    controlEnv_ = envOn(*controlStrand_);
    const std::uint32_t here = options_.membersEndpoint.empty() ? options_.members : 1;
    for (std::uint32_t i = 1; i < here; ++i) {
        auto strand = std::make_unique<StrandThread>("fs-control-" + std::to_string(i));
        auto env = envOn(*strand);
        members_.push_back({std::move(strand), std::move(env)});
    }
    edgeEnv_ = envOn(*edgeStrand_);
    if (const auto& wrap = options_.wrapEdgeNetwork)
        edgeEnv_.reset(new Env{*edgeStrand_, *disk_, wrap(edgeEnv_->network), random_});
    queryEnv_ = envOn(*queryStrand_);
    if (options_.partition == nullptr) {
        FS_TRY_STATUS(startWitness());
        prepareNodes();
    }
    EngineOptions engine = engineOptions();
    if (options_.partition != nullptr)
        FS_TRY_STATUS(options_.partition->complete(*controlEnv_, engine));
    parts_ = std::make_unique<EngineParts>(std::move(engine), seats());
    // Parts that may refuse start before the edge takes a record; early commands get kBusy.
    FS_TRY_STATUS(startSink());
    if (!options_.listenEndpoint.empty()) {
        FS_TRY_STATUS(network_->listen(options_.listenEndpoint, kOutsideDoor, outsiderBounds()));
        FS_TRY_STATUS(noteInLock(DataDirectory(options_.control.dataDirectory).lock(),
                                 options_.listenEndpoint));
    }
    FS_TRY_STATUS(listenForMembers());
    FS_TRY_STATUS(parts_->start());
    FS_TRY_STATUS(listenForProducers());
    if (background_.alerts) background_.alerts->start(*parts_);
    // The predictor starts last, so that a failed start leaves no model running.
    return options_.predictorWaits ? Status{} : startPredictor();
}

Status EngineHost::listenForMembers()
{
    if (options_.membersEndpoint.empty()) return {};
    FS_TRY(MemberDoor::Options door,
           doorFor(*disk_, options_.control.dataDirectory, options_.members, random_.next() | 1U));
    FS_TRY_STATUS(runOn(*controlEnv_, [&] {
        memberDoor_ = std::make_unique<MemberDoor>(*controlEnv_, std::move(door));
        return memberDoor_->start();
    }));
    return network_->listen(options_.membersEndpoint, MemberDoor::kName);
}

// When the edge takes what they push.
Status EngineHost::listenForProducers()
{
    const auto source = sourceOfKind(options_.edge.schema, SourceKind::kPushed);
    const bool replaced = options_.edge.doors && options_.edge.doors->openInstead;
    // In a cluster, the machines listen.
    if (!source || replaced || options_.partition != nullptr) return {};
    return network_->listen(source->path, kSourceDoor, producerBounds());
}

// Before control, which watches them from its first tick.
void EngineHost::prepareNodes()
{
    const std::uint32_t count = nodeSeats(options_.control);
    nodes_.resize(count);
    for (std::uint32_t i = 0; i < count; ++i) {
        nodes_[i].strand = std::make_unique<StrandThread>("fs-node-" + std::to_string(i));
        nodes_[i].env = envOn(*nodes_[i].strand);
        nodes_[i].strand->post(
            [this, i] { CrashHandler::watchThisThread(&witness_->slot(NodeId{i})); });
    }
}

void EngineHost::watchHangs()
{
    std::vector<WitnessSlot*> slots;
    for (std::uint32_t i = 0; i < nodes_.size(); ++i)
        slots.push_back(&witness_->slot(NodeId{i}));
    watchStrand_->post([this, slots] {
        parts_->watchHangs(*watchEnv_, slots,
                           [](WitnessSlot& slot) { CrashHandler::endHung(slot); });
    });
}

NodePulse EngineHost::pulseOf(NodeId id) const
{
    // Before its first start a node counts as waiting for the machine, not as silent.
    if (parts_->newestIncarnation(id) == 0) return {0, true};
    return {parts_->beatOf(id), nodes_.at(id.value).strand->behind()};
}

Status EngineHost::startWitness()
{
    const DataDirectory data = options_.control.dataDirectory;
    FS_TRY_STATUS(disk_->createDirectories(data.deadLetters()));
    FS_TRY(witness_, MappedWitness::open(data.witness(), random_.next() | 1U));
    CrashHandler::install(options_.noRestart);
    watchStrand_ = std::make_unique<StrandThread>("fs-watch");
    watchEnv_ = envOn(*watchStrand_);
    return {};
}

Status EngineHost::startSink()
{
    const SinkUri& sink = options_.sink;
    if (sink.kind == SinkUri::Kind::kNull) return {};
    if (sink.kind == SinkUri::Kind::kZmq)
        return network_->dial(sink.target, "sink", "control", PeerRole::kSink);
    const SinkSettings settings = sinkSettingsOf(options_);
    FS_TRY(const auto streams, describeForSinks(*disk_, settings, directory_.stream));
    sinkStrand_ = std::make_unique<StrandThread>("fs-sink");
    sinkEnv_ = envOn(*sinkStrand_);
    return runOn(*sinkEnv_, [&] {
        SinkDriver::Options options;
        options.open = std::bind_front(openTargets, settings.sinks, streams, options_.control.log);
        options.onFailure = [this](const Error& e) { stateChanged(EngineState::kFailed, &e); };
        if (options_.partition == nullptr)
            options.aheadMarker = DataDirectory(settings.dataDirectory).at(kResinkMarker);
        if (options_.partition != nullptr) options_.partition->adjustSink(options);
        sink_ = std::make_unique<SinkDriver>(*sinkEnv_, std::move(options));
        return sink_->start();
    });
}

Status EngineHost::startPredictor()
{
    if (!options_.predictorEndpoint.empty()) {
        return network_->dial(options_.predictorEndpoint, options_.control.predictorName, "control",
                              PeerRole::kPredictor);
    }
    if (!options_.predictor) return {};
    predictorStrand_ = std::make_unique<StrandThread>("fs-predictor");
    predictorEnv_ = envOn(*predictorStrand_);
    predictorStrand_->post([this] {
        auto model = predictorModel({*disk_, model_, background_.learner, options_.modelPath,
                                     options_.modulePaths, options_.modelKeys});
        parts_->startPredictor(*predictorEnv_, std::move(model), modelLoadDelay(options_, *disk_),
                               capacityAdvice(*disk_, background_.advisor,
                                              options_.capacityModelPath, options_.modelKeys));
    });
    return {};
}

void EngineHost::stop() { parts_->controlSeats()->stop(); }

void EngineHost::command(Command command) { network_->send("host", "control", encode(command)); }

void EngineHost::stateChanged(EngineState state, const Error* error)
{
    const std::lock_guard<std::mutex> lock(mutex_);
    if (state_ == EngineState::kFailed) return;  // the first failure is the cause
    state_ = state;
    if (error != nullptr) error_ = *error;
    changed_.notify_all();
}

EngineState EngineHost::state() const
{
    const std::lock_guard<std::mutex> lock(mutex_);
    return state_;
}

Status EngineHost::outcome() const
{
    const std::lock_guard<std::mutex> lock(mutex_);
    return error_ ? Status{*error_} : Status{};
}

bool EngineHost::waitUntilOver(std::chrono::milliseconds timeout)
{
    std::unique_lock<std::mutex> lock(mutex_);
    return changed_.wait_for(lock, timeout, [this] {
        return state_ == EngineState::kDone || state_ == EngineState::kFailed;
    });
}

std::vector<std::uint64_t> EngineHost::latencyOf(NodeId node)
{
    std::vector<std::uint64_t> counts;
    parts_->controlSeats()->call(
        runOn, [&](const ControlDriver& control) {
            counts = control.reportOf(node).latencyBuckets;
        });
    return counts;
}

ClusterSnapshot EngineHost::snapshot()
{
    ClusterSnapshot snapshot;  // empty while one control follows another
    parts_->controlSeats()->call(runOn,
                                 [&](ControlDriver& control) { snapshot = control.snapshot(); });
    return snapshot;
}

}  // namespace foreshard
