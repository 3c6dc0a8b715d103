#include "engine/dataflow/edge/edge_driver.h"

#include "engine/common/base/overloaded.h"
#include "engine/common/base/slow_pace.h"
#include "engine/dataflow/edge/box_ends.h"
#include "engine/dataflow/edge/box_replica.h"
#include "engine/dataflow/edge/box_start.h"
#include "engine/dataflow/edge/edge_probe.h"
#include "engine/dataflow/edge/ingest.h"
#include "engine/dataflow/edge/intake.h"
#include "engine/dataflow/edge/replica_link.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/common/model/data_directory.h"
#include "engine/dataflow/sharding/route_changes.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/senders.h"
#include "engine/common/base/report_rest.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kTick = 100ms;
constexpr std::uint32_t kIdlePace = TickTimer::kIdlePeriod / kTick;
// The model sees 30 s, so it forecasts no pattern with longer pauses.
constexpr Nanos kPredictedSilence = 15s;
constexpr std::uint64_t kRetentionTicks = 50;
constexpr std::uint64_t kWatchTicks = 10;  // files are looked after once a second

Status passToStages(StageDriver& stages, Message& message)
{
    if (auto* batch = std::get_if<OutputBatch>(&message)) return stages.onOutput(std::move(*batch));
    if (const auto* applied = std::get_if<Applied>(&message)) stages.onApplied(*applied);
    if (const auto* truncate = std::get_if<Truncate>(&message)) stages.onTruncate(*truncate);
    if (const auto* command = std::get_if<Command>(&message))
        if (const auto* setAside = std::get_if<SetAsideCommand>(&command->body))
            stages.setAside(setAside->output);
    // The node has ignored any confirmation that came in another epoch.
    if (const auto* subscribe = std::get_if<Subscribe>(&message)) stages.confirm(subscribe->shard);
    return {};
}

}  // namespace

EdgeDriver::EdgeDriver(Env& env, EdgeOptions options)
    : env_(env),
      options_(std::move(options)),
      lastTick_(env.strand.now()),
      timer_(
          env.strand,
          options_.partition.isPartitioned() ? !options_.feedsPredictor : options_.slowsWhenIdle,
          [this] { tick(); }, options_.feedsPredictor ? kPredictedSilence : TickTimer::kIdleAfter)
{
    options_.boxes.directory = DataDirectory(options_.dataDirectory).boxes();
}

EdgeDriver::~EdgeDriver() { env_.network.close("edge"); }

Status EdgeDriver::start()
{
    FS_TRY(StartedBoxes started, startBoxes(env_, options_.dataDirectory, options_.boxes));
    boxes_ = std::move(started.boxes);
    backlog_ = std::move(started.backlog);
    const auto failed = [this](const Error& error) { fail(error); };
    delivery_.emplace(env_, *boxes_, backlog_, failed);
    if (options_.replica) replica_ = std::make_unique<ReplicaLink>(env_, options_, *boxes_, failed);
    ingest_ = std::make_unique<Ingest>(
        replica_ ? replica_->sourceEnv() : env_, options_, *boxes_, backlog_,
        Ingest::Heard{[this](std::uint64_t byte, const auto& shards) { onDurable(byte, shards); },
                      failed,
                      [this] { sayDrained(); },
                      [this](std::shared_ptr<const BlockRecipe> recipe) {
                          if (replica_) replica_->attach(std::move(recipe));
                      }});
    for (const ShardId shard : started.shards)
        ingest_->batches().know(shard);
    FS_TRY_STATUS(openIntake());
    FS_TRY_STATUS(ingest_->open(intake_ ? &intake_->queue() : nullptr));
    FS_TRY_STATUS(env_.network.open(
        "edge", env_.strand,
        [this](const std::string& from, const Bytes& message) { onMessage(from, message); }));
    lastTick_ = env_.strand.now();
    if (replica_) replica_->begin(intake_ != nullptr);
    if (options_.pause) {
        const auto answer = lifetime_.guard([this](const auto& to) { to(ingest_->rest()); });
        options_.pause->attach([&strand = env_.strand, answer](SourcePause::Answer to) {
            strand.post(std::bind_front(answer, std::move(to)));
        });
    }
    tick();
    return {};
}

Status EdgeDriver::openIntake()
{
    if (!sourceOfKind(options_.schema, SourceKind::kPushed)) return {};
    intake_ = std::make_unique<Intake>(
        env_, [this](Strand::Task task) { ingest_->betweenReads(std::move(task), true); });
    if (replica_) intake_->onLoss([this](const std::string& text) { options_.replica->say(text); });
    return intake_->open();
}

void EdgeDriver::onDurable(std::uint64_t byte, const std::vector<ShardId>& shards)
{
    if (!shards.empty()) timer_.noteWork();
    delivery_->deliver(shards);
    if (intake_) intake_->durable(byte);
}

Status EdgeDriver::checkLog() const
{
    FS_TRY_STATUS(checkControlLog(env_.disk, options_.dataDirectory, *boxes_));
    return reportBoxEnds(env_.disk, options_, *boxes_);
}

void EdgeDriver::onMessage(const std::string& from, const Bytes& message)
{
    // An edge whose source hangs in a read is not alive either.
    if (from == kEdgeProbe)
        return ingest_->betweenReads(
            [this, from, message] { env_.network.send("edge", from, message); });
    const Result<EnvelopeHead> head = peekEnvelope(message);
    if (!head.ok() || !maySay(from, "edge", static_cast<WireType>(head->type))) return;
    Result<Message> decoded = decode(message);
    // The sender repeats a damaged message if it matters.
    if (!decoded.ok() || !speaksForItself(from, *decoded)) return;
    std::visit(Overloaded{
                   [this](const RouteTable& m) { onRoutes(m); },
                   [this](const Subscribe& m) {
                       const StageDriver* const stages = ingest_->stages();
                       delivery_->onSubscribe(
                           m, stages != nullptr && stages->rounds().drain().holds(m.shard));
                   },
                   [this](const Applied& m) {
                       timer_.noteWork();
                       delivery_->onApplied(m);
                       ingest_->heard(m);
                   },
                   [this](const Truncate& m) { delivery_->onTruncate(m); },
                   [this](const Retain& m) { delivery_->onRetain(m); },
                   [this](const HoldFrames& m) { boxes_->retention().holds().set(m); },
                   [this](const RecordCosts& m) { ingest_->batches().price(m.costs); },
                   [this](const Stop&) {
                       timer_.noteWork();
                       ingest_->stop();
                   },
                   [](const auto&) {},  // meant for other receivers
               },
               *decoded);
    if (StageDriver* const stages = ingest_->stages()) {
        if (const Status status = passToStages(*stages, *decoded); !status.ok())
            fail(status.error());
    }
    sayDrained();
}

void EdgeDriver::sayDrained()
{
    // Whoever waits for the end need not wait for the next tick, and may end the edge then.
    if (saidDrained_ || backlog_.bytes() > 0 || !drained()) return;
    ingest_->tick(env_.strand.now());
    watchFiles();
    sendReport(env_.strand.now());
}

void EdgeDriver::onRoutes(const RouteTable& routes)
{
    const LogIndex adopted = routes_.version;
    if (!applyRoutes(routes, routes_)) return;
    if (const Status status = ingest_->assign(routes_); !status.ok()) {
        routes_.version = adopted;
        return fail(status.error().during("take over shard map " + std::to_string(routes.version)));
    }
    timer_.noteWork();
    pace_ = slowPace(routes_.shards.size());
    delivery_->assign(routes_);
}

void EdgeDriver::tick()
{
    const Instant now = env_.strand.now();
    delivery_->serveSilentAgain(now);
    const std::uint64_t pace = timer_.isIdle() ? std::max(pace_, kIdlePace) : pace_;
    if (tick_ % std::max<std::uint64_t>(1, kRetentionTicks / pace) == 0) boxes_->applyRetention();
    if (replica_) replica_->passRetentionOn();
    ingest_->tick(now);
    watchFiles();
    sendReport(now);
    const Nanos rest = restAfterReport(routes_.shards.size(), env_.strand.now() - now);
    timer_.schedule(std::max<Nanos>(kTick * pace_, rest));
}

void EdgeDriver::watchFiles()
{
    // Control may end the engine on a report that says drained: check the files before each.
    if (tick_ % std::max<std::uint64_t>(1, kWatchTicks / pace_) != 0 && !drained()) return;
    if (const Status status = boxes_->filesThere(); !status.ok())
        fail(status.error().during("maintain the buffer boxes"));
}

void EdgeDriver::sendReport(Instant now)
{
    EdgeReport report;
    report.routeVersion = routes_.version;
    report.tick = ++tick_;
    report.source = ingest_->report();
    if (replica_) replica_->describe(report.source);
    report.boxBytes = boxes_->retention().diskBytes();
    report.holdsVersion = boxes_->retention().holds().version();
    report.held = boxes_->retention().holds().report();
    const Result<std::uint64_t> free = env_.disk.freeBytes(options_.dataDirectory);
    if (free.ok()) report.diskFreeBytes = *free;
    report.drained = saidDrained_ = drained();
    report.failure = failure_;
    ingest_->closeTick(now - lastTick_, report);
    lastTick_ = now;
    const BoxCore& core = boxes_->core();
    for (EdgeShardReport& entry : report.shards) {
        const ShardId shard = entry.tick.shard;
        entry.tick.backlog = clampPpm(backlog_.workOf(shard) / 1000);
        entry.lastN = core.lastDurable(shard);
        entry.deletedN = boxes_->retention().deletedN(shard);
        entry.nextOffset = core.nextOffset(shard);
        const BoxCore::Buffered buffered = core.buffered(shard);
        entry.bufferedBytes = buffered.bytes;
        entry.bufferedRecords += buffered.records;
    }
    env_.network.send("edge", "control", encode(report));
}

bool EdgeDriver::drained() const
{
    return ingest_->finished() && boxes_->atRest() && routes_.version != 0
           && delivery_->allConfirmed();
}

EdgeDriver::MemoryUse EdgeDriver::memoryUse() const
{
    if (!delivery_) return {};
    return {backlog_.bytes(), backlog_.bytesAtStart(), boxes_->cache().bytes(),
            delivery_->bytesInFlightMost()};
}

void EdgeDriver::holdBack(const std::vector<ShardId>& shards, Nanos span)
{
    if (!delivery_) return;
    delivery_->holdBack(shards, env_.strand.now() + span);
    env_.strand.postAfter(span, lifetime_.guard([this, shards] { delivery_->deliver(shards); }));
}

void EdgeDriver::fail(const Error& error)
{
    if (failure_) return;  // the first one is the cause
    failure_ = error;
    ingest_->halt();
    sendReport(env_.strand.now());
}

}  // namespace foreshard
