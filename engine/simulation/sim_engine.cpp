#include "engine/simulation/sim_engine.h"

#include "engine/common/env/workers.h"
#include "engine/storage/journal/clean_seal.h"
#include "engine/simulation/pipeline_stream.h"
#include "engine/simulation/scripted_forecaster.h"
#include "engine/storage/spill/spill_store.h"

#include <utility>

namespace foreshard::sim {
namespace {

constexpr Nanos kOperatorTimeout = 1s;
constexpr std::size_t kWorkers = 3;
constexpr Nanos kWorkerDelayMax = 2ms;

std::shared_ptr<SpillStore> simulatedSpill(const ClusterShape& shape, const std::string& data,
                                           Instant now)
{
    if (shape.stateMemory == 0) return nullptr;
    const std::uint64_t firstFileId = static_cast<std::uint64_t>(now.nanos) << 20U;
    return std::make_shared<SpillStore>(SpillStore::Options{
        data, shape.stateMemory, shape.stateMemory, firstFileId, TableKind::kSimulated});
}

}  // namespace

SimEngine::SimEngine(World& world, Options options)
    : world_(world),
      options_(std::move(options)),
      process_(options_.host ? options_.host->process : world.startProcess("engine")),
      controlProcess_(options_.controlApart ? world.startProcess("control") : process_),
      random_(options_.seed),
      starts_(options_.shape.nodes)
{
}

SimEngine::~SimEngine() = default;

Env& SimEngine::envOn(ProcessId process, const std::string& strandName)
{
    SimStrand& strand = world_.strand(process, strandName);
    strands_.push_back(&strand);
    const Env plain = world_.env(strand);
    Decorated& doors = decorated_[process];
    if (!doors.disk && options_.doors.disk) doors.disk = options_.doors.disk(plain.disk);
    if (!doors.network && options_.doors.network)
        doors.network = options_.doors.network(plain.network);
    Disk& disk = doors.disk ? *doors.disk : plain.disk;
    Network& network = doors.network ? *doors.network : plain.network;
    envs_.push_back(std::make_unique<Env>(Env{plain.strand, disk, network, plain.random}));
    return *envs_.back();
}

EngineOptions SimEngine::engineOptions() const
{
    const ClusterShape& shape = options_.shape;
    EngineOptions engine;
    engine.operatorSpec = shape.operatorSpec;
    engine.operatorTimeout = kOperatorTimeout;
    engine.frameOutputBytes = shape.frameOutputBytes;

    EdgeOptions& edge = engine.edge;
    edge.schema = options_.schema;
    edge.ratePerSecond = shape.ratePerSecond;
    edge.finishAtEnd = !options_.replay;
    edge.doors = options_.replay;
    edge.openLookup = simulatedLookup(options_.seed, 20);
    edge.idleMs = {options_.idleMs};
    edge.wrapSource = options_.wrapSource;
    edge.boxes.segmentBytesMax = shape.segmentBytesMax;
    edge.boxes.cacheBytesMax = shape.cacheBytesMax;
    edge.boxes.retainBytes = shape.retainBytes;
    edge.backlogBytesMax = shape.backlogBytesMax;
    edge.batchBytes = shape.batchBytes;
    edge.frameBytes = shape.frameBytes;
    // Every other seed has several workers, whose blocks overtake each other and the routes.
    if (options_.seed % 2 == 1) {
        edge.makeWorkers = [](Env& env) {
            return std::make_unique<StrandWorkers>(env.strand, kWorkers, &env.random,
                                                   kWorkerDelayMax);
        };
    }
    if (options_.seed % 3 == 0) edge.compressFromBatches = 0;

    ControlOptions& control = engine.control;
    control.dataDirectory = options_.dataDirectory;
    control.sourceUri = options_.schema.source;
    control.nodes = shape.nodes;
    control.places = shape.places;
    control.spreadAfter = shape.spreadAfter;
    control.shards = shape.shardsPerStage > 0 ? shape.shardsPerStage : shape.shards;
    control.firstShards = options_.firstShards;
    control.forecasts = options_.forecasts;
    control.routing = shape.routing;
    control.policy = shape.policy;
    control.untilEnd = true;
    control.keepCheckpoints = shape.keepCheckpoints;
    control.standby = shape.standby;
    control.logSnapshotBytesMin = shape.logSnapshotBytesMin;
    control.onState = options_.onState;
    if (options_.host) control.member = options_.host->log;
    if (shape.sink) control.sinkUri = "sink";
    control.sinkMode = shape.sinkMode;
    if (options_.poisoned != nullptr) {
        control.marks = options_.poisoned->marks();
        control.marksTaken = [poisoned = options_.poisoned] { poisoned->marksTaken(); };
    }

    engine.node = nodeOptions(shape, control.dataDirectory, world_.now());
    control.spill = engine.node.spill;
    return engine;
}

NodeOptions SimEngine::nodeOptions(const ClusterShape& shape, const std::string& dataDirectory,
                                   Instant now)
{
    NodeOptions node;
    node.windowBytes = shape.windowBytes;
    if (shape.piecesOfBytes != 0) node.piecesOfBytes = shape.piecesOfBytes;
    node.spill = simulatedSpill(shape, dataDirectory, now);
    node.outputs = {shape.sink, shape.sinkMode, 1, shape.outputBytesMax};
    return node;
}

EngineSeats SimEngine::seats()
{
    EngineSeats seats;
    seats.control = {options_.host ? options_.host->env : &envOn(controlProcess_, "control")};
    for (std::uint32_t i = 1; i < options_.shape.members; ++i)
        seats.control.push_back(&envOn("control/" + std::to_string(i)));
    seats.edge = &envOn("edge");
    seats.query = &envOn("query");
    seats.nodesElsewhere = options_.nodesElsewhere;
    for (std::uint32_t i = 0; seats.nodesElsewhere == nullptr && i < options_.shape.nodes; ++i)
        nodeEnvs_.push_back(&envOn("node/" + std::to_string(i)));
    seats.nodes = nodeEnvs_;
    seats.run = [](Env&, const std::function<Status()>& work) { return work(); };
    if (options_.host) seats.run = options_.host->run;
    // In virtual time no strand waits for the machine: a frozen node is silent.
    seats.pulse = [](NodeId) { return NodePulse{}; };
    if (options_.poisoned != nullptr) {
        seats.watchOf = [this](NodeId id) {
            return options_.poisoned->watch(id, nodeEnvs_.at(id.value)->strand);
        };
    }
    seats.startAgain = [this](NodeId id) {
        world_.note("kill node " + std::to_string(id.value));
        startNodeLater(id);
    };
    seats.nodeFailed = [this](const Error& error) {
        options_.onState(EngineState::kFailed, &error);
    };
    return seats;
}

Status SimEngine::start()
{
    EngineSeats where = seats();
    Disk& disk = where.control.front()->disk;
    EngineOptions engine = engineOptions();
    if (options_.adjust) options_.adjust(engine);
    parts_ = std::make_unique<EngineParts>(std::move(engine), std::move(where));
    FS_TRY_STATUS(disk.createDirectories(options_.dataDirectory));
    FS_TRY_STATUS(breakSeal(disk, options_.dataDirectory));
    FS_TRY_STATUS(parts_->start());
    for (NodeId node{0}; options_.isOff && node.value < options_.shape.nodes; ++node.value)
        if (options_.isOff(node)) killNode(node);
    if (options_.shape.predictor) {
        predictorEnv_ = &envOn("predictor");
        startPredictor();
    }
    startHangWatch();
    return {};
}

void SimEngine::crash(Ending ending)
{
    world_.crash(process_, ending);
    if (controlProcess_ != process_) world_.crash(controlProcess_, ending);
}

bool SimEngine::replaceControl(Nanos downFor)
{
    const bool apart = controlProcess_ != process_ && world_.alive(controlProcess_);
    if (!apart || !parts_ || parts_->control() == nullptr) return false;
    world_.crash(controlProcess_, Ending::kKilled);
    parts_->dropControl();
    world_.at(world_.now() + downFor, lifetime_.guard([this] {
        if (world_.alive(process_)) startControlAgain();
    }));
    return true;
}

void SimEngine::startControlAgain()
{
    world_.note("a fresh control takes over");
    controlProcess_ = world_.startProcess("control");
    const Status started = parts_->startControlAgain(envOn(controlProcess_, "control"));
    if (!started.ok()) options_.onState(EngineState::kFailed, &started.error());
}

void SimEngine::startHangWatch()
{
    if (options_.poisoned == nullptr) return;
    parts_->watchHangs(envOn("watch"), options_.poisoned->slots(),
                       [poisoned = options_.poisoned](WitnessSlot& slot) { poisoned->hung(slot); });
}

void SimEngine::startPredictor()
{
    if (options_.model) return parts_->startPredictor(*predictorEnv_, options_.model());
    parts_->startPredictor(*predictorEnv_, std::make_unique<ScriptedForecaster>(
                                               predictorEnv_->strand, random_.next()));
}

void SimEngine::startNodeLater(NodeId id)
{
    const std::uint64_t number = ++starts_.at(id.value);
    const auto longest = static_cast<std::uint64_t>(options_.restartMax.count());
    const Nanos delay{static_cast<std::int64_t>(random_.below(longest))};
    world_.at(world_.now() + delay, lifetime_.guard([this, id, number] {
        if (starts_.at(id.value) != number || !world_.alive(process_)) return;
        if (options_.isOff && options_.isOff(id)) return startNodeLater(id);
        parts_->startNode(id);
    }));
}

void SimEngine::killNode(NodeId id)
{
    world_.note("kill node " + std::to_string(id.value));
    parts_->dropNode(id);
}

void SimEngine::freeze(std::uint32_t number, Nanos span)
{
    world_.pause(*strands_[number % strands_.size()], span);
}

void SimEngine::freeze(NodeId node, Nanos span)
{
    const Strand* const own = &nodeEnvs_.at(node.value)->strand;
    for (SimStrand* strand : strands_)
        if (strand == own) world_.pause(*strand, span);
}

void SimEngine::losePredictor(Nanos span)
{
    if (!parts_->predicts()) return;
    parts_->dropPredictor();
    world_.note("the predictor is gone");
    world_.at(world_.now() + span, lifetime_.guard([this] {
        if (!parts_->predicts() && world_.alive(process_)) startPredictor();
    }));
}

}  // namespace foreshard::sim
