#include "engine/edge/ingest.h"

#include "engine/base/crash_point.h"
#include "engine/model/job.h"
#include "engine/source/pipe_resume.h"

#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kIdle = 2ms;
constexpr Nanos kTimeEvery = 20ms;
constexpr Nanos kSpaceAgain = 200ms;
// A batch costs a sync of every box, and a frame as much with one record as with many. Where few
// records arrive, each batch waits for more of them; longer where they go to hundreds of shards.
constexpr Nanos kGather = 1ms;
constexpr Nanos kGatherForMany = 20ms;
constexpr std::size_t kManyShards = 256;
constexpr std::size_t kFewRecords = 512;
// The disk is asked for its free space this often.
constexpr Nanos kSpaceEvery = 20ms;

}  // namespace

Ingest::Ingest(Env& env, const EdgeOptions& options, BoxStore& boxes, BacklogCore& backlog,
               Heard heard)
    : env_(env),
      options_(options),
      boxes_(boxes),
      backlog_(backlog),
      heard_(std::move(heard)),
      memory_(env.disk, options.dataDirectory),
      batches_(options.frameBytes),
      space_(options.lowSpaceBytes)
{
}

Status Ingest::open(PushQueue* pushed)
{
    position_ = boxes_.sourcePosition();
    FS_TRY_STATUS(memory_.load(boxes_, options_.schema.recordBytesMax));
    FS_TRY(source_, openSource(options_.schema, env_.disk, position_, options_.ratePerSecond,
                               &memory_.stored(), options_.finishAtEnd,
                               {pushed, options_.parser.get(), {}, options_.doors.get()}));
    if (options_.wrapSource) source_ = options_.wrapSource(std::move(source_));
    notes_.begin(options_.schema.source, position_.nextOffset);
    FS_TRY(const Job job, jobOf(options_.schema));
    time_ = StreamTimeCore(job.reachMs(), position_);
    if (time_.on()) bringTime();
    return {};
}

Status Ingest::assign(const RouteTable& routes)
{
    FS_TRY_STATUS(batches_.assign(routes));
    time_.assign(routes);
    routed_ = true;
    spaceAsked_ = {};  // the last answer may be old
    pace_.gather = routes.shards.size() >= kManyShards ? kGatherForMany : kGather;
    if (!readScheduled_) readSoon(Nanos{0});
    return {};
}

void Ingest::readSoon(Nanos delay)
{
    readScheduled_ = true;
    auto task = lifetime_.guard([this] {
        readScheduled_ = false;
        goOn();
    });
    if (delay.count() == 0) {
        env_.strand.post(std::move(task));
    } else {
        env_.strand.postAfter(delay, std::move(task));
    }
}

void Ingest::goOn()
{
    const ReadState state{routed_,       halted_,           isOver(),        unwritten_.has_value(),
                          pace_.keepsUp, batchesInFlight(), backlog_.bytes()};
    switch (ReadGate(options_.backlogBytesMax).next(state, [this] { return spaceIsLow(); })) {
        case ReadStep::kRest:
            return;
        case ReadStep::kWaitForSpace:
            return readSoon(kSpaceAgain);
        case ReadStep::kWaitForBacklog:
            return readSoon(kIdle);
        case ReadStep::kRead:
            return readAndWrite();
        case ReadStep::kWrite:
            return writeUnwritten();
    }
}

bool Ingest::spaceIsLow()
{
    const Instant now = env_.strand.now();
    const bool asked = spaceAsked_.nanos > 0 && now - spaceAsked_ < kSpaceEvery;
    if (asked && !space_.low() && !boxes_.waitingForSpace()) return false;
    spaceAsked_ = now;
    notes_.problem({});
    if (boxes_.waitingForSpace()) notes_.fullDisk(options_.dataDirectory);
    if (space_.lowBytes() == 0) return false;
    const Result<std::uint64_t> free = env_.disk.freeBytes(options_.dataDirectory);
    if (!free.ok()) return space_.low();  // unknown: keeps the last answer
    if (space_.update(*free)) notes_.lowSpace(options_.dataDirectory, *free, space_.lowBytes());
    return space_.low();
}

void Ingest::readAndWrite()
{
    if (const Status status = readBatch(); !status.ok()) {
        const Error& error = status.error();
        const bool named = error.message.starts_with(options_.schema.source);
        if (named) return heard_.fail({error.code, "read " + error.message});
        return heard_.fail(error.during("read " + options_.schema.source));
    }
    if (unwritten_) return writeUnwritten();
    if (!notes_.hasEnded()) readSoon(kIdle);
}

Status Ingest::readBatch()
{
    FS_TRY(Source::Batch batch, source_->read(options_.batchBytes, env_.strand.now()));
    notes_.ended(batch.end);
    if (batch.sight) notes_.saw(std::move(*batch.sight));
    if (source_->continues())
        notes_.continues(continuationNote(options_.schema.source, position_.byte));
    if (batch.parsed.records.empty()) {
        if (batch.end) time_.end();
        return {};
    }
    unwritten_ = std::move(batch);
    crashPoint("source.taken");
    return {};
}

void Ingest::writeUnwritten()
{
    // A batch that is full is followed by the next at once, however long its records are.
    const bool full = unwritten_->after.byte - position_.byte >= options_.batchBytes / 2;
    pace_.keepsUp = !full;
    const bool few = !full && unwritten_->parsed.records.size() < kFewRecords;
    Status status = memory_.take(*unwritten_, position_.byte, *source_);
    if (!status.ok() && status.error().code == Errc::kNoSpace) {
        notes_.problem(status.error().message);
        return readSoon(kSpaceAgain);
    }
    if (status.ok()) {
        Source::Batch batch = std::move(*unwritten_);
        unwritten_.reset();
        status = append(std::move(batch));
    }
    if (!status.ok()) return heard_.fail(status.error().during("take a batch"));
    if (!readScheduled_) readSoon(few ? pace_.gather : Nanos{0});
}

Status Ingest::append(Source::Batch batch)
{
    const Offset first = batch.parsed.records.front().offset;
    time_.take(batch.parsed.records);
    notes_.taken(batch.parsed);
    position_ = batch.after;
    time_.note(position_);
    if (batch.end) time_.end();
    return append(batches_.cut(batch.parsed.records), batch.due, first);
}

void Ingest::bringTime()
{
    env_.strand.postAfter(kTimeEvery, lifetime_.guard([this] { bringTime(); }));
    if (!routed_ || halted_ || stopped_ || batchesInFlight() >= kBatchesInFlightMax) return;
    const Instant now = env_.strand.now();
    const std::vector<ShardId> shards = time_.waiting(now, backlog_.bytes() == 0);
    if (shards.empty() || backlog_.bytes() > options_.backlogBytesMax || spaceIsLow()) return;
    time_.note(position_);
    const Status status =
        append(batches_.cutTime(shards, position_), {now}, position_.nextOffset - 1);
    if (!status.ok()) heard_.fail(status.error().during("close windows"));
}

Status Ingest::append(BatchCore::Cut cut, const SourceTiming& due, Offset first)
{
    stampFrames(cut.frames, boxes_.core(), {position_, env_.strand.wallNow(), due, first});
    std::vector<std::pair<ShardId, FrameNo>> frames;
    frames.reserve(cut.frames.size());
    Appended appended{cut.dataRecords, position_, {}};
    const Instant now = env_.strand.now();
    for (BoxFrame& frame : cut.frames) {
        time_.grant(frame.frame.header, now);
        const ShardId shard = frame.frame.header.shard;
        frames.emplace_back(shard, frame.frame.header.n);
        const bool again = !appended.shards.empty() && appended.shards.back() == shard;
        if (!again) appended.shards.push_back(shard);
    }
    auto durable = [this, appended = std::move(appended)](const Status& status) {
        onDurable(status, appended);
    };
    std::function<void()> early;
    if (options_.acknowledgesEarly())
        early = lifetime_.guard([this, after = position_] { onDisk(after); });
    FS_TRY_STATUS(boxes_.append(std::move(cut.frames), lifetime_.guard(std::move(durable)),
                                std::move(early)));
    crashPoint("batch.appended");
    for (std::size_t i = 0; i < frames.size(); ++i)
        backlog_.add(boxes_.core(), frames[i].first, frames[i].second, cut.nanos[i]);
    return {};
}

void Ingest::onDurable(const Status& status, const Appended& batch)
{
    if (!status.ok()) return heard_.fail(status.error().during("make a batch durable"));
    crashPoint("batch.durable");
    notes_.durable(batch.records, batch.after);
    if (!options_.acknowledgesEarly()) source_->durable(batch.after);
    heard_.durable(batch.after.byte, batch.shards);
    crashPoint("batch.delivered");
    if (!readScheduled_) readSoon(Nanos{0});
}

void Ingest::onDisk(const SourcePosition& after)
{
    if (halted_) return;  // it will never reach the second copy
    source_->durable(after);
    heard_.onDisk(after.byte);
    if (!readScheduled_) readSoon(Nanos{0});
}

std::uint64_t Ingest::batchesInFlight() const
{
    const BoxStore::Span span = boxes_.span();
    return options_.acknowledgesEarly() ? boxes_.batchesInFlight() : span.last - span.counted;
}

void Ingest::tick(Instant now)
{
    if (!unwritten_) static_cast<void>(spaceIsLow());  // else writing it reports the problem
    notes_.openRow(source_->openRowLine(), now);
    if (finished()) rememberSource();
}

void Ingest::rememberSource()
{
    const Status status = memory_.save();
    // Not vital: without the saved fingerprint the next start compares less.
    if (status.ok() || status.error().code == Errc::kNoSpace) return;
    heard_.fail(status.error().during("remember the source"));
}

}  // namespace foreshard
