#include "engine/dataflow/edge/ingest.h"

#include "engine/common/base/crash_point.h"
#include "engine/dataflow/edge/reject_limit.h"
#include "engine/dataflow/edge/shuffle/shuffle_cursor.h"
#include "engine/dataflow/edge/shuffle/shuffled_source.h"
#include "engine/common/model/job/job.h"
#include "engine/common/env/tick_timer.h"
#include "engine/connectors/source/pipe_resume.h"
#include "engine/connectors/source/row_origins.h"
#include "engine/dataflow/edge/batch_period.h"

#include <algorithm>
#include <utility>

namespace foreshard {

namespace {

constexpr Nanos kIdle = 2ms;
constexpr Nanos kBacklogAgain = 500us;  // a pipe delivers a long row in many short reads
constexpr Nanos kIdleMax = 100ms;
constexpr Nanos kTimeEvery = 20ms;
constexpr Nanos kSpaceAgain = 200ms;
constexpr Nanos kPausedAgain = 10ms;
// A batch costs a sync of every box, and a frame as much with one record as with many. Where few
// records arrive, each batch waits for more of them; longer where they go to hundreds of shards.
constexpr Nanos kGather = 1ms;
constexpr Nanos kGatherForStages = 4ms;  // each stage adds a batch of its own
constexpr Nanos kGatherForMany = 20ms;
// In a partition, each batch also costs an append to the broker, and a machine has many idle edges.
constexpr Nanos kGatherInPartition = 5ms;
constexpr Nanos kIdleInPartitionMax = 50ms;
// Windows close during a rest, and a QuietTimer does not count longer pauses in full.
constexpr Nanos kRestWithWindows = TickTimer::kIdlePeriod / 2;
constexpr std::size_t kManyShards = 256;
constexpr std::size_t kFewRecords = 512;
constexpr std::uint64_t kFullBytes = 1U << 20U;  // a batch of this size needs no more gathering
// So many batches are compressed once the disk has fallen behind. Syncs finish several batches at a
// time, so the queue of an overloaded disk is sometimes short.
constexpr std::uint64_t kCompressedBatches = 64;
// The disk is asked for its free space this often.
constexpr Nanos kSpaceEvery = 20ms;

// The nodes are the bottleneck then. Frames that leave the cache would have to be decompressed for
// them, and after a restart the backlog knows only the stored size of the frames that wait.
bool nodesLag(const FrameCache& cache, const EdgeOptions& options)
{
    // With linked frames, the backlog is limited to what the cache holds.
    return !options.linksFrames
           && cache.bytes()
                  > std::min(options.boxes.cacheBytesMax / 8 * 7, options.backlogBytesMax / 2);
}

// About what a block that is still being read or cut will add to the backlog. Each shard may get a
// frame, and with many shards their headers outweigh the input.
std::uint64_t blockBytesOf(const Routing& routing, const EdgeOptions& options)
{
    constexpr std::uint64_t kFrameOverheadBytes = 256;
    const std::uint64_t shards = std::min(routing.sharder->highestShard().value, kSlotCount) + 1;
    // A flag-defined job adds each record's key and header, which can outweigh a short record.
    return options.batchBytes * (routing.stages == nullptr ? 3 : 1) + shards * kFrameOverheadBytes;
}

Nanos gatherTime(const RouteTable& routes, const EdgeOptions& options, bool hasStages)
{
    if (routes.shards.size() >= kManyShards) return kGatherForMany;
    if (options.partition.isPartitioned()) return kGatherInPartition;
    return hasStages ? kGatherForStages : kGather;
}

bool mayAwaitNotice(const BlockPipeline::ReadNews& news, const SourceReader& reader)
{
    // A set of files may be between two of them.
    if (reader.watchesFiles() && std::ranges::any_of(news.times, &InputTime::behind)) return false;
    return news.records == 0 && !news.hasBacklog && news.heldFor.empty()
           && reader.announcesArrivals();
}

// An edge polls less often the longer its source has been quiet, and a partition from the start.
Nanos pollPause(Nanos usual, Nanos quiet, const EdgeOptions& options)
{
    if (!options.partition.isPartitioned())
        return quiet < TickTimer::kIdleAfter || usual < kIdle ? usual : kIdleMax;
    return std::clamp(quiet / 8, std::max(usual, kIdle), kIdleInPartitionMax);
}

// While a partition catches up with its broker, latency matters less than the cost of each batch.
// Returns the time in which the feed collects a full batch, given the `bytes` of the last `span`.
Nanos catchUpPause(const SourceSight& sight, std::uint64_t bytes, Nanos span)
{
    constexpr std::uint64_t kLagMin = 50'000;
    constexpr Nanos kPauseMax = 200ms;
    if (sight.lag < kLagMin || sight.unit != "messages") return Nanos{0};
    if (bytes == 0) return kTimeEvery;
    const auto batches = static_cast<std::int64_t>(2 * kFullBytes / bytes);
    return std::min(kPauseMax, std::min(span, kPauseMax) * batches);
}

void acknowledge(BlockPipeline& pipeline, const SourcePosition& after)
{
    pipeline.betweenReads([&pipeline, after] { pipeline.reader().durable(after); });
}

void advanceClocks(TableClocks& clocks, StreamTimeCore& timers, const StageDriver* stages,
                   const SourcePosition& position, WallMillis wallMs)
{
    const StageShuffles* const shuffles = stages != nullptr ? stages->shuffles() : nullptr;
    clocks.advance(wallMs, shuffles != nullptr ? shuffles->sendersMs() : kNoTime);
    // A frame names the stream's newest record, so there is none before the first record.
    if (timers.on() && position.nextOffset > 0) timers.take(clocks.latestMs(), clocks.leastMs());
}

// The RecordSender of a shuffled source decides when time passes.
EdgeOptions withoutOwnTime(EdgeOptions options)
{
    options.idleMs.clear();
    options.partition = {};
    return options;
}

}  // namespace

Ingest::Ingest(Env& env, const EdgeOptions& options, BoxStore& boxes, BacklogCore& backlog,
               Heard heard)
    : env_(env),
      options_(options),
      boxes_(boxes),
      backlog_(backlog),
      heard_(std::move(heard)),
      batches_(options.frameBytes),
      space_(options.lowSpaceBytes),
      pipeline_(env, options,
                {[this](BlockPipeline::ReadNews news) { onRead(std::move(news)); },
                 [this] { appendBlocks(); }})
{
    reading_.timer.emplace(env.strand, [this] { bringTime(); });
}

Status Ingest::open(PushQueue* pushed)
{
    position_ = boxes_.sourcePosition();
    reading_.shuffled = needsShuffledSource(options_);
    notes_.begin(options_.schema.source, position_.nextOffset);
    FS_TRY(const Job job, jobOf(options_.schema));
    FS_TRY(stages_, StageDriver::open({env_, options_, boxes_.core(), backlog_, batches_,
                                       pipeline_.workers(), [this] { pollStages(); }},
                                      position_));
    const sql::Plan* const plan = stages_ ? &stages_->cutter().plan() : nullptr;
    if (plan != nullptr) reading_.pace = {batchPeriodOf(options_, *plan), plan->sources.size()};
    pipeline_.reader().requestNotices(
        [&strand = env_.strand, task = lifetime_.guard([this] { reading_.timer->noteInput(); })] {
            strand.post(task);
        },
        reading_.pace.period());
    FS_TRY_STATUS(pipeline_.open(boxes_, pushed, timeRulesOf(options_, plan)));
    FS_TRY(reading_.clocks, TableClocks::of(reading_.shuffled ? withoutOwnTime(options_) : options_,
                                            plan, position_));
    if (!stages_) time_ = StreamTimeCore(job.reachMs(), position_);
    const bool isAnnounced = pipeline_.reader().announcesArrivals();
    if (isAnnounced && options_.partition.isPartitioned() && !pipeline_.reader().watchesFiles())
        reading_.timer->allowRests(job.reachMs() > 0 ? kRestWithWindows : TickTimer::kIdlePeriod);
    if (time_.on() || stages_ || isAnnounced) bringTime();
    return {};
}

Routing Ingest::routing()
{
    Routing tables = batches_.routing(reading_.clocks.on());
    tables.compress = boxes_.span().last < compressUntil_;
    if (!stages_) return tables;
    tables.stages = &stages_->cutter();
    tables.links = options_.linksFrames && !options_.replica && !options_.partition.isPartitioned();
    tables.arrivalMs = stages_->arrivalMs();
    return tables;
}

Status Ingest::assign(const RouteTable& routes)
{
    FS_TRY_STATUS(batches_.assign(routes));
    if (stages_)
        FS_TRY_STATUS(stages_->assign(routes));
    else
        time_.assign(routes);
    routed_ = true;
    spaceAsked_ = {};  // the last answer may be old
    reading_.gather = gatherTime(routes, options_, stages_ != nullptr);
    if (!readScheduled_) readSoon(Nanos{0});
    return {};
}

void Ingest::readSoon(Nanos delay)
{
    readScheduled_ = true;
    auto task = lifetime_.guard([this] {
        readScheduled_ = false;
        goOn();
        appendBlocks();
    });
    if (delay.count() == 0) {
        env_.strand.post(std::move(task));
    } else {
        env_.strand.postAfter(delay, std::move(task));
    }
}

void Ingest::goOn()
{
    if (reading_.blockedAt) reading_.blocked += env_.strand.now() - *reading_.blockedAt;
    reading_.blockedAt.reset();
    const bool paused = options_.pause && options_.pause->holds(env_.strand.now())
                        && (!stages_ || stages_->progress().rounds.mayEndRound());
    reading_.pausedAtMs = paused ? std::min(reading_.pausedAtMs, env_.strand.wallNow()) : kNeverMs;
    // A shuffled source keeps receiving, and pauses its own share.
    if (paused && !reading_.shuffled && !reading_.holds && !pipeline_.needsLookahead())
        return readScheduled_ ? void() : readSoon(kPausedAgain);
    if (const Nanos wait = reading_.pace.timeToRead(env_.strand.now()); wait > 0ns && !isOver())
        return readScheduled_ ? void() : readSoon(wait);
    if (boxes_.batchesInFlight() >= options_.compressFromBatches)
        compressUntil_ = boxes_.span().last + kCompressedBatches;
    if (options_.compressFromBatches > 0 && nodesLag(boxes_.cache(), options_)) compressUntil_ = 0;
    Routing tables = routing();
    const std::size_t blocks = pipeline_.needsLookahead() ? 0 : pipeline_.blocks();
    // A sharder that counts keys must see one block after the other.
    const std::size_t blocksMax =
        tables.sharder->isSequential() ? 1 : pipeline_.workers().count() + 1;
    if (pipeline_.reading() || blocks >= blocksMax) return;
    // Waiting for the batches of later stages would add their syncs to every record's latency.
    const bool onlyStages =
        stages_ && blocks == 0 && reading_.lastBatch + batchesInFlight() <= boxes_.span().last;
    const std::uint64_t backlog = backlog_.bytes() + blocks * blockBytesOf(tables, options_);
    const bool overflows = RejectCount(options_, notes_, stages_.get()).isOverLimit()
        || (stages_ && stages_->overflows(env_.strand.now(), pipeline_.reader().replayable()));
    const ReadState state{routed_,
                          halted_,
                          isOver(),
                          reading_.holds,
                          reading_.keepsUp && !onlyStages,
                          batchesInFlight() + blocks,
                          overflows ? UINT64_MAX : backlog};
    switch (ReadGate(options_.backlogBytesMax).next(state, [this] { return spaceIsLow(); })) {
        case ReadStep::kRest:
            return;
        case ReadStep::kWaitForSpace:
            return readSoon(kSpaceAgain);
        case ReadStep::kWaitForBacklog:
            reading_.blockedAt = env_.strand.now();
            return readSoon(kIdle);
        case ReadStep::kRead:
        case ReadStep::kWrite:
            return pipeline_.read(std::move(tables));
    }
}

bool Ingest::spaceIsLow()
{
    const Instant now = env_.strand.now();
    const bool asked = spaceAsked_.nanos > 0 && now - spaceAsked_ < kSpaceEvery;
    if (asked && !space_.low() && !boxes_.waitingForSpace()) return false;
    spaceAsked_ = now;
    notes_.problem(ProblemCode::kUnknown, {});
    if (boxes_.waitingForSpace()) notes_.fullDisk(options_.dataDirectory);
    if (space_.lowBytes() == 0) return false;
    const Result<std::uint64_t> free = env_.disk.freeBytes(options_.dataDirectory);
    if (!free.ok()) return space_.low();  // unknown: keeps the last answer
    if (space_.update(*free)) notes_.lowSpace(options_.dataDirectory, *free, space_.lowBytes());
    return space_.low();
}

void Ingest::onRead(BlockPipeline::ReadNews news)
{
    reading_.ended = news.last;
    reading_.holds = !news.heldFor.empty();
    reading_.openRowLine = news.openRowLine;
    const bool full = news.bytes >= std::min(options_.batchBytes / 2, kFullBytes);
    reading_.pace.noteRead(env_.strand.now(), env_.strand.wallNow(), {news.records > 0, full});
    reading_.offer.noteRead(env_.strand.now(),
                            {news.records, full, news.due, news.sight ? &*news.sight : nullptr,
                             !pipeline_.reader().replayable(), news.bytes});
    if (news.sight) notes_.saw(std::move(*news.sight));
    const bool waits = reading_.holds || !notes_.report().sight.waitingFor.empty();
    // Time must not overtake a block. The next read repeats what this one has found.
    if (!news.times.empty() && pipeline_.blocks() == 0 && !stopped_) {
        if (waits && news.times.size() == 1) news.times.front().caughtUp = false;
        if (stages_) stages_->progress().rounds.noteRead(news.times);
        reading_.clocks.take(news.times, {}, env_.strand.now());
        advanceClocks(reading_.clocks, time_, stages_.get(), position_, env_.strand.wallNow());
    }
    if (news.continues) notes_.continues(continuationNote(options_.schema.source, position_.byte));
    if (reading_.holds) notes_.problem(ProblemCode::kDiskFull, news.heldFor);
    // A batch that is full is followed by the next at once, however long its records are.
    if (news.records > 0) reading_.keepsUp = !full;
    const Nanos span = env_.strand.now() - reading_.activeAt;
    const bool gathers = options_.partition.isPartitioned() && !reading_.shuffled;
    const Nanos least = gathers ? catchUpPause(notes_.report().sight, news.bytes, span) : Nanos{0};
    if (news.records > 0) reading_.activeAt = env_.strand.now();
    const Nanos quiet = env_.strand.now() - reading_.activeAt;
    const Nanos poll = pollPause(news.hasBacklog ? kBacklogAgain : kIdle, quiet, options_);
    const Nanos idle = reading_.shuffled ? std::min(poll, kTimeEvery) : poll;
    const bool few = news.records < kFewRecords || options_.partition.isPartitioned();
    const Nanos pause = reading_.holds      ? kSpaceAgain
                        : news.records == 0 ? idle
                        : !full && few      ? reading_.gather
                                            : Nanos{0};
    if (news.records > 0 || news.hasBacklog || pipeline_.blocks() > 0 || isOver())
        reading_.timer->noteWork();
    const bool rests = reading_.timer->defersRead(mayAwaitNotice(news, pipeline_.reader()));
    if (!readScheduled_ && !news.last && !rests) readSoon(std::max(pause, least));
    appendBlocks();
}

void Ingest::appendBlocks()
{
    while (!halted_ && pipeline_.checkFront(isOver()) && batchesInFlight() < kBatchesInFlightMax) {
        const CutBlock& cut = pipeline_.front()->cut;
        if (!cut.status.ok()) {
            const Error& error = cut.status.error();
            if (error.code != Errc::kUnavailable) return heard_.fail(error);
            if (stopped_ && pipeline_.discard()) break;
            if (!stages_->sourceRetry().failed(error, env_.strand.now())) return;
            return pipeline_.cutAgain(routing());
        }
        if (!cut.frames.empty() && !batches_.isCurrent(cut)) return pipeline_.cutAgain(routing());
        reading_.awaitsRound = stages_ && !admitsSourceBlock(stages_->rounds(), cut);
        if (reading_.awaitsRound) break;
        if (const Status status = append(*pipeline_.take()); !status.ok())
            return heard_.fail(status.error());
        if (!readScheduled_) readSoon(Nanos{0});
    }
    if (!halted_ && !readScheduled_ && pipeline_.needsLookahead()) readSoon(kIdle);
    if (stages_ && isOver()) return pollStages();
    if (heard_.finished && isOver()) heard_.finished();
}

StageDriver::Input Ingest::stageInput() const
{
    const bool reads = pipeline_.reading() || pipeline_.blocks() > 0 || reading_.holds;
    const TableClocks& clocks = reading_.clocks;
    const std::int64_t arrivalMs = std::min(pipeline_.oldestArrivalMs(), reading_.pausedAtMs);
    return {clocks.leastMs(), arrivalMs,         time_.hasEnded(), isOver() && !reads,
            stopped_,         clocks.latestMs(), clocks.byTable()};
}

EdgeRest Ingest::rest()
{
    if (stages_) pollStages();
    EdgeRest rest{routed_ && !halted_ && batchesInFlight() == 0 && (!stages_ || stages_->isQuiet()),
                  boxes_.span().last};
    const auto count = [&rest](const ShuffleProgress& shuffle) {
        rest.rowsSent += shuffle.rowsSent;
        rest.rowsReceived += shuffle.rowsReceived;
    };
    const std::size_t stages = stages_ ? stages_->cutter().plan().stages.size() : 0;
    const bool counted = changeShuffles(position_, stages, options_.partition.count, count).ok();
    return counted ? rest : EdgeRest{};
}

void Ingest::pollStages()
{
    if (!routed_ || halted_) return;
    const Routing tables = routing();
    Status status = stages_->advance(stageInput(), tables);
    const std::uint64_t inFlight = batchesInFlight();
    // A stop may use the disk's reserve, because it has to drain the stages.
    if (status.ok() && inFlight < kBatchesInFlightMax && stages_->wantsBatch(tables, inFlight == 0)
        && !reading_.holds && (stopped_ || !spaceIsLow())) {
        position_.cursor = Bytes(withoutRowOrigins(position_.cursor));
        status = append({}, {env_.strand.now()}, position_.nextOffset - 1);
    }
    if (!status.ok()) return heard_.fail(status.error().during("pass rows to the next stage"));
    if (reading_.awaitsRound && pipeline_.checkFront(isOver())
        && admitsSourceBlock(stages_->rounds(), pipeline_.front()->cut)) {
        reading_.awaitsRound = false;
        return appendBlocks();
    }
    if (heard_.finished && stages_->finished()) heard_.finished();
}

Status Ingest::append(BlockPipeline::Block& block)
{
    FS_TRY_STATUS(block.status);
    const Source::Batch& batch = block.batch;
    const bool hasRecords = !batch.parsed.records.empty();
    const std::int64_t beforeMs = reading_.clocks.leastMs();
    if (stages_) stages_->progress().rounds.noteRead(batch.times);
    reading_.clocks.take(block.batch.takeTimes(), block.cut.times, block.readAt);
    if (hasRecords) {
        notes_.taken(batch.parsed);
        position_ = batch.after;
        position_.stageProgress.clear();  // a reprocessed stream has that of the old job
        reading_.clocks.note(position_);
    }
    advanceClocks(reading_.clocks, time_, stages_.get(), position_, env_.strand.wallNow());
    notes_.ended(batch.end);
    if (batch.end && !options_.keepOpen) time_.end();
    if (!hasRecords && block.cut.frames.empty()) return {};
    reading_.lastBatch = boxes_.span().last + 1;
    if (stages_) {
        stages_->sourceRetry().succeeded();
        stages_->noteBlock(block.cut);
        stages_->progress().rounds.noteBlock(batch.endsInTransaction);
    }
    if (block.recipe && heard_.recipe) heard_.recipe(std::move(block.recipe));
    BatchCore::Cut cut = batches_.take(std::move(block.cut), beforeMs);
    reading_.offer.noteBlock(batch.parsed.records, cut.dataRecords);
    SourceTiming due = batch.due;
    if (due.every == 0ns) due.first = due.first - reading_.pace.meanWait();
    return append(std::move(cut), due, batch.parsed.records.firstOffset).during("take a batch");
}

bool Ingest::finished() const
{
    if (stages_) return stages_->finished();
    if (pipeline_.reading() || pipeline_.blocks() > 0 || reading_.holds) return false;
    return stopped_ || (notes_.hasEnded() && time_.settled());
}

void Ingest::bringTime()
{
    const Nanos usual = std::clamp(reading_.pace.period() / 4, kTimeEvery, kIdleInPartitionMax);
    reading_.timer->schedule(pollPause(usual, env_.strand.now() - reading_.activeAt, options_));
    if (reading_.timer->takeRead() && !readScheduled_) readSoon(Nanos{0});
    if (!routed_ || halted_ || batchesInFlight() >= kBatchesInFlightMax) return;
    const Instant now = env_.strand.now();
    if (stages_) {
        appendBlocks();  // a lookup may be due again
        return pollStages();
    }
    if (stopped_ || !time_.on()) return;
    const std::vector<ShardId> shards = time_.waiting(now, backlog_.bytes() == 0);
    if (shards.empty() || backlog_.bytes() > options_.backlogBytesMax || spaceIsLow()) return;
    reading_.clocks.note(position_);
    position_.cursor = Bytes(withoutRowOrigins(position_.cursor));
    const Status status =
        append(batches_.cutTime(shards, position_), {now}, position_.nextOffset - 1);
    if (!status.ok()) heard_.fail(status.error().during("close windows"));
}

Status Ingest::append(BatchCore::Cut cut, const SourceTiming& due, Offset first)
{
    reading_.timer->noteWork();
    if (stages_) {
        reading_.clocks.note(position_);
        stages_->fill(cut, due.first, stageInput(), position_);
    }
    stampFrames(cut.frames, boxes_.core(), {position_, env_.strand.wallNow(), due, first});
    std::vector<std::pair<ShardId, FrameNo>> frames;
    frames.reserve(cut.frames.size());
    Appended appended{cut.dataRecords, position_, {}};
    const Instant now = env_.strand.now();
    for (BoxFrame& frame : cut.frames) {
        if (!stages_) time_.grant(frame.frame.header, now);
        const ShardId shard = frame.frame.header.shard;
        frames.emplace_back(shard, frame.frame.header.n);
        const bool again = !appended.shards.empty() && appended.shards.back() == shard;
        if (!again) appended.shards.push_back(shard);
    }
    auto durable = [this, appended = std::move(appended)](const Status& status) {
        onDurable(status, appended);
    };
    FS_TRY_STATUS(boxes_.append(std::move(cut.frames), lifetime_.guard(std::move(durable))));
    crashPoint("batch.appended");
    for (std::size_t i = 0; i < frames.size(); ++i) {
        const auto [shard, n] = frames[i];
        const SharedBytes* const plain = boxes_.cache().find(shard, n);
        backlog_.add(boxes_.core(), shard, n, cut.nanos[i], plain != nullptr ? plain->size() : 0);
    }
    return {};
}

void Ingest::onDurable(const Status& status, const Appended& batch)
{
    if (!status.ok()) return heard_.fail(status.error().during("make a batch durable"));
    crashPoint("batch.durable");
    notes_.durable(batch.records, batch.after);
    acknowledge(pipeline_, batch.after);
    heard_.durable(batch.after.byte, batch.shards);
    if (stages_) stages_->onDurable();
    crashPoint("batch.delivered");
    if (!readScheduled_) readSoon(Nanos{0});
}

std::uint64_t Ingest::batchesInFlight() const
{
    const BoxStore::Span span = boxes_.span();
    return span.last - span.counted;
}

void Ingest::tick(Instant now)
{
    if (!reading_.holds) static_cast<void>(spaceIsLow());  // else writing it reports the problem
    notes_.openRow(reading_.openRowLine, now);
    if (!finished()) return;
    const Status status = pipeline_.reader().save();
    // Not vital: without the saved fingerprint the next start compares less.
    if (status.ok() || status.error().code == Errc::kNoSpace) return;
    heard_.fail(status.error().during("store the source's fingerprint"));
}

void Ingest::closeTick(Nanos span, EdgeReport& report)
{
    report.shards = batches_.closeTick(span);
    report.offer = reading_.offer.report(env_.strand.now(), notes_.hasEnded());
    report.source.blockedNanos = reading_.blocked.count();
    report.offer.busy = batches_.busiest();
    if (!reading_.shuffled) report.source.sight.times = reading_.clocks.describe();
    // Time that closes no window needs no batch.
    if (batchesInFlight() == 0) report.source.streamTimeMs = reading_.clocks.leastMs();
    if (stages_) stages_->closeTick(report);
    RejectCount(options_, notes_, stages_.get()).report(report.source);
}

}  // namespace foreshard
