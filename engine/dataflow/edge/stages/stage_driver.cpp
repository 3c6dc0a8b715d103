#include "engine/dataflow/edge/stages/stage_driver.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/model/addresses.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/stage_mark.h"
#include "engine/dataflow/edge/batch_period.h"
#include "engine/dataflow/edge/stages/failure_cutter.h"
#include "engine/dataflow/edge/stages/stage_framer.h"
#include "engine/dataflow/edge/table_clocks.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/plan_layout.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

namespace foreshard {
namespace {

// Outputs wait this long for those of the stage's other shards. Otherwise every stage would
// multiply the number of frames and syncs. With a backlog, throughput matters more than latency.
constexpr Nanos kGatherOutputs = 1ms;
constexpr Nanos kGatherOutputsInBulk = 10ms;

// A frame fires about as many timers as it could hold rows, and enough for those that its own rows
// set. More would delay the frames after it.
std::uint32_t timersFor(std::uint32_t rows, const EdgeOptions& options)
{
    constexpr std::uint64_t kBytesPerTimer = 8;
    constexpr std::uint32_t kTimersPerRow = 8;
    return static_cast<std::uint32_t>(options.frameBytes / kBytesPerTimer) + 1
           + kTimersPerRow * rows;
}

// The end of an earlier run has closed arrival windows ahead of the wall clock. New rows must not
// be late for them.
std::int64_t resumedClockMs(const sql::Plan& plan, const StageProgress& progress)
{
    std::int64_t ms = progress.arrivalMs;
    for (std::size_t i = 0; i < plan.stages.size(); ++i)
        for (const sql::StageInput& input : plan.stages[i].inputs)
            if (input.clock == sql::Clock::kArrival)
                ms = std::max(ms, progress.stages[i].watermarkMs + input.delayMs);
    return ms;
}

bool fitsStages(const RouteTable& routes, const sql::Plan& plan)
{
    const auto fits = [&plan](const ShardAssignment& owner) {
        if (owner.stage > plan.stages.size()) return false;
        const SlotRange own = sql::slotsOfPlanStage(plan, owner.stage);
        return std::ranges::all_of(owner.slots, [own](SlotRange range) {
            return range.first >= own.first && range.last <= own.last;
        });
    };
    return routes.routing == RoutingMode::kKeyed && std::ranges::all_of(routes.shards, fits);
}

void appendCut(BatchCore::Cut& batch, BatchCore::Cut more)
{
    std::ranges::move(more.frames, std::back_inserter(batch.frames));
    batch.nanos.insert(batch.nanos.end(), more.nanos.begin(), more.nanos.end());
}

// Only later stages may hold outputs back: the backlog of this one waits for their confirmation.
bool hasRoomAfter(const OutputPipeline& pipeline, std::size_t stage,
                  const WatermarkCore& watermarks, const EdgeOptions& options)
{
    return !pipeline.isFull() && !watermarks.overflowsFrom(stage + 1)
           && watermarks.backlogAfter(stage) <= options.backlogBytesMax / 2;
}

bool mayAppend(const OutputPipeline& pipeline, std::size_t stage, const RoundCore& rounds,
               const Routing& routing)
{
    return pipeline.isReady(routing)
           && (rounds.rules().stages[stage].takesPart
               || admitsSourceBlock(rounds, pipeline.front().cut));
}

// Batches of this size gain nothing by waiting for more rows.
bool isBulk(const StageDriver::Context& context)
{
    return context.backlog.bytes() > context.options.batchBytes / 4;
}

void sendToSink(CommitPoints& commits, Network& network)
{
    for (const OutputRound& round : commits.take())
        network.send("edge", "sink", encode(round));
}

void adoptDrainedRoutes(RoundCore& rounds, WatermarkCore& watermarks, const StageProgress& progress)
{
    const std::optional<RouteTable> routes = rounds.drain().finish();
    if (!routes) return;
    watermarks.assign(*routes, progress.shards);
    rounds.assign(*routes);
}

BatchCore::Cut cutDrainFrames(const StageDriver::Context& context, RoundCore& rounds,
                              WatermarkCore& watermarks, const SourcePosition& position)
{
    BatchCore::Cut batch = context.batches.cutTime(rounds.drain().waiting(), position);
    for (BoxFrame& frame : batch.frames) {
        FrameHeader& header = frame.frame.header;
        header.dueAt = context.env.strand.now();
        header.timers = timersFor(0, context.options);
        rounds.drain().stamp(header);
        frame.unsealed = emptyStageFrame();
        frame.unsealed.setWatermark(header.eventTimeMs);
        watermarks.sent(header.shard, {header.n, 0, frame.unsealed.records().size(), header.dueAt});
        rounds.sent(header.shard, header.n);
    }
    return batch;
}

// Those that can be in error. An empty name selects all outputs.
std::set<std::size_t> stagesOfOutputs(const sql::Plan& plan, const std::string& output)
{
    std::set<std::size_t> stages;
    for (std::size_t i = 0; plan.failsOnErrors() && i < plan.stages.size(); ++i)
        if (const auto own = plan.stages[i].output;
            own && (output.empty() || lowerCase(plan.outputs[*own].name) == lowerCase(output)))
            stages.insert(i);
    return stages;
}

bool isWriting(std::size_t stage, const auto& pipelines, const auto& inFlight)
{
    const auto hasStage = [stage](const auto& one) { return one.stages[stage]; };
    return pipelines[stage].blocks() > 0 || std::ranges::any_of(inFlight, hasStage);
}

}  // namespace

bool admitsSourceBlock(const RoundCore& rounds, const CutBlock& block)
{
    if (rounds.drain().isActive()) return false;
    return std::ranges::all_of(block.frames, [&rounds](const BoxFrame& one) {
        return rounds.admitsSourceRows(one.frame.header.shard);
    });
}

StageDriver::StageDriver(Context context, StageCutter cutter, StageProgress progress)
    : context_(std::move(context)),
      cutter_(std::move(cutter)),
      progress_(std::move(progress)),
      exchange_(cutter_.plan(), context_.options.skipsLostInput),
      watermarks_(cutter_.plan(), progress_),
      rounds_(cutter_.plan(), progress_, watermarks_, context_.options.hasSinks),
      clockMs_(resumedClockMs(cutter_.plan(), progress_)),
      tables_(cutter_.plan(), context_.options.schema, timeRulesOf(context_.options, nullptr)),
      nextBatch_(batchPeriodOf(context_.options, cutter_.plan()) / 3)
{
    FS_CHECK(progress_.stages.size() == cutter_.plan().stages.size());
    for (std::size_t stage = 0; stage < progress_.stages.size(); ++stage)
        pipelines_.emplace_back(context_.env.strand, context_.workers, stage, context_.poll);
    if (progress_.shuffles.empty()) return;
    shuffles_ = std::make_unique<StageShuffles>(StageShuffles::Context{
        context_.env, context_.options, cutter_.plan(), context_.workers, exchange_, watermarks_,
        rounds_, progress_, lifetime_.guard([this] { pollSoon(); })});
}

Result<std::unique_ptr<StageDriver>> StageDriver::open(Context context,
                                                       const SourcePosition& position)
{
    const EdgeOptions& options = context.options;
    FS_TRY(const auto plan, sql::planOf(options.schema));
    if (!plan) return std::unique_ptr<StageDriver>();
    FS_TRY(StageCutter cutter, StageCutter::make(plan, options.schema, options.openLookup));
    if (!options.skipsBadChanges) cutter.stopAtBadChanges();
    FS_TRY(StageProgress progress, decodeProgress(position.stageProgress, plan->stages.size()));
    FS_TRY_STATUS(StageShuffles::bind(*plan, options, progress));
    return std::make_unique<StageDriver>(std::move(context), std::move(cutter),
                                         std::move(progress));
}

Status StageDriver::assign(const RouteTable& routes)
{
    if (!fitsStages(routes, cutter_.plan())) {
        return Error{Errc::kCorrupt,
                     "the shards do not match the job's stages: the control log belongs to another "
                     "job: restore the data directory from a backup"};
    }
    for (const ShardAssignment& owner : routes.shards) {
        if (owner.stage == 0) continue;
        // Stage frames use up no offsets, so the check at the start cannot see that some are lost.
        const FrameNo stored = progress_.shards[owner.shard].lastN;
        if (stored == context_.boxes.lastAppended(owner.shard)) continue;
        return Error{Errc::kCorrupt,
                     "the buffer boxes end at frame " + std::to_string(stored) + " of "
                         + nameOf(owner.shard)
                         + ", which does not match its checkpoint: the end of a buffer box is "
                           "damaged or lost: run `foreshard verify`, and restore the file from a "
                           "backup"};
    }
    rounds_.commits().noteShards(routes);
    rounds_.drain().assign(routes);
    adoptDrainedRoutes(rounds_, watermarks_, progress_);
    pace_.assign(routes);
    for (const ShardId ended : exchange_.assign(routes, progress_.shards)) {
        progress_.shards.erase(ended);
        buffered_.erase(ended);
    }
    pollSoon();
    return {};
}

Status StageDriver::onOutput(OutputBatch batch)
{
    FS_TRY(const ExchangeCore::Verdict verdict, exchange_.judge(batch));
    if (verdict == ExchangeCore::Verdict::kConfirm) confirm(batch.shard);
    if (verdict != ExchangeCore::Verdict::kAccept) return {};
    const Instant now = context_.env.strand.now();
    const Instant dueAt = watermarks_.dueAt(batch.shard, batch.n).value_or(now);
    exchange_.accept({batch.shard, batch.n, batch.rows, std::move(batch.packed), dueAt, now});
    pollSoon();
    return {};
}

void StageDriver::onApplied(const Applied& applied)
{
    if (!exchange_.isOwner(applied, applied.node)) return;
    watermarks_.heard(applied);
    rounds_.heard(applied);
    adoptDrainedRoutes(rounds_, watermarks_, progress_);
    pace_.applied(applied.shard, applied.n, context_.env.strand.now());
    pollSoon();
}

void StageDriver::onTruncate(const Truncate& truncate)
{
    const auto found = buffered_.find(truncate.shard);
    if (found != buffered_.end()) found->second.saved(std::max(truncate.n, truncate.savedN));
}

void StageDriver::setAside(const std::string& output)
{
    setsAside_.merge(stagesOfOutputs(cutter_.plan(), output));
    pollSoon();
}

void StageDriver::confirm(ShardId shard)
{
    if (const std::optional<OutputTaken> taken = exchange_.confirmation(shard))
        context_.env.network.send("edge", nodeAddress(taken->node), encode(*taken));
}

std::int64_t StageDriver::arrivalMs()
{
    return clockMs_ = std::max(clockMs_, context_.env.strand.wallNow());
}

void StageDriver::noteBlock(const CutBlock& block)
{
    progress_.arrivalMs = std::max(progress_.arrivalMs, block.arrivalMs);
    // Long rounds save work only where changes are held, and make a sink's writes uneven.
    if (bytesOfFrames(block) >= context_.options.batchBytes / 2
        && std::ranges::any_of(rounds_.rules().stages, &RoundRules::Stage::holds))
        rounds_.pace().noteFullBlock(context_.env.strand.now());
    addCounts(cutter_.plan(), block, progress_);
}

void StageDriver::pollSoon()
{
    if (std::exchange(pollPosted_, true)) return;
    context_.env.strand.post(lifetime_.guard([this] {
        pollPosted_ = false;
        context_.poll();
    }));
}

Status StageDriver::cutOutputs(std::size_t stage, const Input& input, Routing routing)
{
    OutputPipeline& pipeline = pipelines_[stage];
    if (!cutter_.plan().stages[stage].shuffle) {
        FS_TRY_STATUS(pipeline.repairFront(routing));
        while (mayCut(stage)) {
            std::vector<StageOutput> outputs =
                exchange_.take(stage, pipeline.blockBytes(context_.options.batchBytes / 2, cutter_),
                               std::bind_front(&RoundCore::outputLimit, &rounds_, stage));
            if (outputs.empty()) break;
            pipeline.start(std::move(outputs), routing);
        }
        return {};
    }
    FS_CHECK(shuffles_ != nullptr);
    const ShufflePace::Grant grant = pace_.grant(cutter_.plan(), stage);
    routing.frameBytes = std::min(routing.frameBytes, grant.frameBytes / kStageFrameFactor);
    FS_TRY_STATUS(pipeline.repairFront(routing));
    const std::uint64_t bytes = std::min(grant.bytes, context_.options.batchBytes);
    // The pace does not count a block that is still being cut.
    const bool waits = bytes < context_.options.batchBytes && pipeline.blocks() > 0;
    if (!grant.isOpen || waits || !hasRoomAfter(pipeline, stage, watermarks_, context_.options))
        return {};
    // After a stop, the topic keeps its rows.
    FS_TRY(std::vector<StageOutput> outputs,
           shuffles_->receive(stage, isWriting(stage, pipelines_, inFlight_),
                              input.stopped ? 0 : bytes));
    if (!outputs.empty()) pipeline.start(std::move(outputs), routing);
    return {};
}

bool StageDriver::mayCut(std::size_t stage)
{
    const ExchangeCore::Queue& queue = exchange_.queue(stage);
    const EdgeOptions& options = context_.options;
    if (queue.outputs.empty() || !hasRoomAfter(pipelines_[stage], stage, watermarks_, options))
        return false;
    if (queue.bytes >= options.batchBytes / 4) return true;
    if (isWriting(stage, pipelines_, inFlight_)) return false;
    const bool bulk = context_.backlog.bytes() > options.batchBytes;
    const Nanos left = (bulk ? kGatherOutputsInBulk : kGatherOutputs)
                       - (context_.env.strand.now() - queue.outputs.front().receivedAt);
    if (watermarks_.backlogOf(stage) == 0 || left <= Nanos{0}) return true;
    if (std::exchange(gathering_, true)) return false;
    context_.env.strand.postAfter(left, lifetime_.guard([this] {
        gathering_ = false;
        context_.poll();
    }));
    return false;
}

void StageDriver::advanceTime(const Input& input)
{
    WatermarkCore::Clocks clocks{input.streamMs, std::min(arrivalMs(), input.oldestArrivalMs)};
    for (const OutputPipeline& pipeline : pipelines_)
        clocks.arrivalMs = std::min(clocks.arrivalMs, pipeline.oldestArrivalMs());
    if (input.closesWindows && !(shuffles_ && input.stopped))
        clocks.finalArrivalMs = progress_.arrivalMs + cutter_.plan().reachMs;
    if (shuffles_) clocks.arrivalMs = shuffles_->arrivalClock(clocks.arrivalMs);
    clocks.awaitsSenders = (input.over || input.closesWindows) && !input.stopped;
    clocks.tableMs = input.tableMs;
    clocks.wallMs = context_.env.strand.wallNow();
    do {
        watermarks_.advance(clocks);
    } while (rounds_.advance(context_.env.strand.now(), input.over, input.stopped));
    for (std::size_t stage = 0; stage < progress_.stages.size(); ++stage)
        progress_.stages[stage].watermarkMs = watermarks_.watermarkMs(stage);
}

Status StageDriver::advance(const Input& input, const Routing& routing)
{
    // After the end, no split or merge brings a row or a due timer.
    if (finished_ || rounds_.drain().isActive()) return {};
    const Instant now = context_.env.strand.now();
    const bool mayWait = !input.over && !isBulk(context_);
    if (context_.backlog.bytes() > 0 && nextBatch_.keepWaiting(now, mayWait)) return {};
    if (shuffles_) FS_TRY_STATUS(shuffles_->poll());
    do {
        advanceTime(input);
    } while (rounds_.close());
    sendToSink(rounds_.commits(), context_.env.network);
    if (shuffles_)
        shuffles_->send(std::min(input.streamMs, input.latestMs), input.over && !input.stopped,
                        input.stopped);
    if (nextBatch_.isWaiting()
        && nextBatch_.keepWaiting(now, mayWait && shuffles_ && shuffles_->awaitsSenders()))
        return {};
    Routing stamped = routing;
    stamped.arrivalMs = clockMs_;
    for (std::size_t stage = 0; stage < pipelines_.size(); ++stage)
        FS_TRY_STATUS(cutOutputs(stage, input, stamped));
    if (!input.over) return {};
    // Without a first block, no shard gets the frame that would settle its stage.
    const bool neverHadRows = !shuffles_ && progress_.arrivalMs == kNoTime;
    const bool stagesSettled = watermarks_.settled() && rounds_.isIdle() && setsAside_.empty();
    const bool shufflesDrained = !shuffles_ || shuffles_->isDrained(input.stopped);
    finished_ = neverHadRows || (stagesSettled && shufflesDrained);
    if (finished_ && input.stopped) rounds_.commits().addFinal();
    sendToSink(rounds_.commits(), context_.env.network);
    return {};
}

bool StageDriver::wantsBatch(const Routing& routing, bool diskIsIdle) const
{
    // Only a shuffle has frames before the first block.
    if (finished_ || (!shuffles_ && progress_.arrivalMs == kNoTime)) return false;
    if (rounds_.drain().isActive()) return !rounds_.drain().waiting().empty();
    const auto isBeingCut = [](const OutputPipeline& one) {
        return one.blocks() > 0 && !one.front().finished;
    };
    if (nextBatch_.isWaiting()
        || (nextBatch_.hasTime(context_.env.strand.now()) && !isBulk(context_)
            && std::ranges::any_of(pipelines_, isBeingCut)))
        return false;
    if (!setsAside_.empty() || (shuffles_ && shuffles_->wantsBatch())) return true;
    for (std::size_t stage = 0; stage < pipelines_.size(); ++stage)
        if (mayAppend(pipelines_[stage], stage, rounds_, routing)) return true;
    return !rounds_.closing().shards.empty() || (diskIsIdle && !watermarks_.waiting().empty());
}

void StageDriver::track(std::span<BoxFrame> frames, Instant dueAt, const SourcePosition& position)
{
    for (BoxFrame& frame : frames) {
        FrameHeader& header = frame.frame.header;
        if (header.records > 0) continue;
        const BytesView payload = frame.unsealed.records();
        FS_CHECK(isStageFrame(payload));
        const std::uint32_t rows = stageRowsOf(payload);
        header.n = ++progress_.shards[header.shard].lastN;
        header.firstOffset = header.lastOffset = position.nextOffset - 1;
        header.dueAt = dueAt;
        header.timers = timersFor(rows, context_.options);
        header.eventTimeMs = watermarks_.watermarkOf(header.shard);
        frame.unsealed.setWatermark(header.eventTimeMs);
        watermarks_.sent(header.shard, {header.n, rows, payload.size(), dueAt});
        rounds_.sent(header.shard, header.n, isFailureFrame(payload));
        buffered_[header.shard].add(header.n, rows);
        if (shuffles_ && rows > 0)
            pace_.sent(header.shard, header.n, payload.size(), context_.env.strand.now());
    }
}

StageDriver::Appended StageDriver::addOutputs(BatchCore::Cut& batch, const SourcePosition& position)
{
    Appended appended;
    const Routing routing = context_.batches.routing(false);
    for (std::size_t stage = 0; stage < pipelines_.size(); ++stage) {
        while (mayAppend(pipelines_[stage], stage, rounds_, routing)) {
            const std::shared_ptr<OutputPipeline::Block> block = pipelines_[stage].take();
            const bool received = cutter_.plan().stages[stage].shuffle.has_value();
            if (received) shuffles_->appended(stage);
            Instant dueAt = block->outputs.front().dueAt;
            for (const StageOutput& output : block->outputs) {
                dueAt = std::min(dueAt, output.dueAt);
                if (!received) appended.outputs[output.shard] = output.n;
            }
            appended.stages.set(stage);
            noteBlock(block->cut);
            BatchCore::Cut cut = context_.batches.take(std::move(block->cut), kNoTime);
            track(cut.frames, dueAt, position);
            appendCut(batch, std::move(cut));
        }
    }
    for (const auto& [shard, n] : appended.outputs) {
        progress_.shards[shard].outputN = n;
        watermarks_.appended(shard, n);
    }
    if (shuffles_) shuffles_->addStored(appended.outputs);
    return appended;
}

void StageDriver::fill(BatchCore::Cut& batch, Instant dueAt, const Input& input,
                       SourcePosition& position)
{
    const auto complete = [&] {
        position.stageProgress = encodeProgress(progress_);
        if (shuffles_) shuffles_->closeBatch();
        nextBatch_.noteBatch(context_.env.strand.now());
        pollSoon();
    };
    if (rounds_.drain().isActive()) {
        FS_CHECK(batch.frames.empty());
        inFlight_.emplace_back();
        batch = cutDrainFrames(context_, rounds_, watermarks_, position);
        return complete();
    }
    if (!setsAside_.empty()) {
        BatchCore::Cut marks =
            context_.batches.take(cutSetAside(cutter_.plan(), std::exchange(setsAside_, {}),
                                              context_.batches.routing(false)),
                                  kNoTime);
        appendCut(batch, std::move(marks));
    }
    track(batch.frames, dueAt, position);
    inFlight_.push_back(addOutputs(batch, position));
    advanceTime(input);
    const RoundCore::Closing closing = rounds_.closing();
    std::set<ShardId> waiting(closing.shards.begin(), closing.shards.end());
    for (const BoxFrame& frame : batch.frames)
        waiting.erase(frame.frame.header.shard);
    std::ranges::copy(watermarks_.waiting(), std::inserter(waiting, waiting.end()));
    // The steps have dropped every row, but the progress needs a frame.
    if (waiting.empty() && batch.frames.empty())
        waiting.insert(
            context_.batches.routing(false)
                .sharder
                ->owners()[sql::slotsOfPlanStage(cutter_.plan(), pipelines_.size()).last - 1]);
    BatchCore::Cut times = context_.batches.cutTime({waiting.begin(), waiting.end()}, position);
    for (BoxFrame& frame : times.frames)
        frame.unsealed = emptyStageFrame();
    track(times.frames, dueAt, position);
    appendCut(batch, std::move(times));
    for (BoxFrame& frame : batch.frames) {
        FrameHeader& header = frame.frame.header;
        if (header.records > 0) continue;
        // Only a shard's last frame follows all the rows that the new watermark accounts for.
        const bool isLast = header.n == progress_.shards[header.shard].lastN;
        if (isLast) header.eventTimeMs = watermarks_.watermarkOf(header.shard);
        rounds_.stamp(header, isLast ? closing.stages : StageSet());
    }
    rounds_.close();
    rounds_.drain().noteBatch();
    complete();
}

void StageDriver::onDurable()
{
    FS_CHECK(!inFlight_.empty());
    for (const auto& [shard, n] : inFlight_.front().outputs) {
        exchange_.durable(shard, n);
        confirm(shard);
    }
    inFlight_.pop_front();
    if (shuffles_) shuffles_->onDurable();
    pollSoon();
}

void StageDriver::closeTick(EdgeReport& report)
{
    const auto confirmedN = [this](ShardId shard) { return context_.backlog.settledN(shard); };
    watermarks_.probeSilent(confirmedN);
    if (rounds_.drain().isActive()) rounds_.drain().probeSilent(confirmedN);
    auto [needed, ended, awaitsInput, pending] = rounds_.standing();
    rounds_.commits().repeat(std::move(pending));
    sendToSink(rounds_.commits(), context_.env.network);
    report.stages = progress_.stages;
    report.awaitsInput = awaitsInput;
    tables_.settle(progress_, needed, ended, confirmedN);
    report.source.tables = tables_.measure(context_.env.strand.now(), progress_.tables);
    if (shuffles_) shuffles_->describe(report.source, finished_);
    // A query waits for the row of an aggregate over empty tables.
    if (!tables_.hasSettledBlock() && context_.options.partition.owns(0) && cutter_.needsSeeds()
        && sql::readsOnlyPushedTables(cutter_.plan()))
        report.source.sight.shuffle.busy = true;
    for (EdgeShardReport& shard : report.shards)
        if (const auto found = buffered_.find(shard.tick.shard); found != buffered_.end())
            shard.bufferedRecords = found->second.rows();
    const auto reportProblem = [&source = report.source](ProblemCode code,
                                                         const std::string& text) {
        if (text.empty() || !source.problem.empty()) return;
        source.problemCode = code;
        source.problem = text;
    };
    reportProblem(ProblemCode::kLookupUnavailable, sourceRetry_.problem());
    for (const OutputPipeline& pipeline : pipelines_)
        reportProblem(ProblemCode::kLookupUnavailable, pipeline.problem());
}

}  // namespace foreshard
