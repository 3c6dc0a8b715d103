#include "engine/server/views/view_follower.h"

#include "engine/connectors/format/database_changes.h"
#include "engine/job/archive/replay/stage_replay.h"
#include "engine/job/archive/results.h"
#include "engine/query/pipeline/output_mode.h"
#include "engine/query/state/state_spill.h"
#include "engine/storage/checkpoint/row_files.h"
#include "engine/storage/control_log/single_control_log.h"

namespace foreshard {
namespace {

constexpr std::size_t kWaitingBytesMax = 256U << 20U;
constexpr std::size_t kWaitingFrameBytes = 256;  // besides its rows
constexpr std::size_t kChangeBytes = 1U << 20U;
// Retention, a split or a newer checkpoint can overtake a reader of the data directory.
constexpr int kLoadFailuresMax = 20;
constexpr Nanos kLoadAgainAfter = 200ms;

// Of the full checkpoints. Deltas mostly replace their entries.
std::uint64_t checkpointBytesOf(const ControlState& known, std::uint32_t stage)
{
    std::uint64_t bytes = 0;
    for (const ShardId shard : shardsOfStage(known.assignment, stage)) {
        const CheckpointInfo* const newest = known.checkpoints.newest(shard);
        if (newest == nullptr) continue;
        const auto chain = known.checkpoints.chain(shard, newest->id);
        bytes += newest->spilledBytes + (chain.empty() ? 0 : chain.front().bytes);
    }
    return bytes;
}

}  // namespace

Error viewTooLarge(std::uint64_t bytesMax)
{
    return {Errc::kNoSpace, "the view needs more than " + std::to_string(bytesMax)
                                + " bytes of memory: raise --pg-view-memory, or use a sink"};
}

ViewFollower::ViewFollower(Context context)
    : context_(std::move(context)),
      stage_(context_.plan.stages.at(context_.view.stage - 1), context_.view.view, kChangeBytes)
{
    const Status compiled = stage_.compile(nullptr);
    FS_CHECK(compiled.ok());  // the job has compiled the same stage
    if (context_.plan.failsOnErrors()) stage_.trackFailures();
}

ViewFollower::~ViewFollower()
{
    ended_ = true;
    strand_.stop();
}

void ViewFollower::start()
{
    strand_.post([this] { work(); });
}

void ViewFollower::requestCopy()
{
    strand_.post([this] {
        if (state_ && !ended_ && !awaitsSnapshot_) publishAll(Update::Kind::kCopy);
    });
}

void ViewFollower::confirm(std::function<void()> published)
{
    std::uint64_t offered = 0;
    const std::lock_guard lock(mutex_);
    for (const auto& [number, batch] : waiting_)
        if (batch.frames.size() == batch.parts) offered = number;
    strand_.post([this, offered, published = std::move(published)] {
        const std::lock_guard again(mutex_);
        if (state_ && !awaitsSnapshot_ && !hasGap_ && applied_ >= offered) published();
    });
}

void ViewFollower::offer(const SharedFrame& frame)
{
    const FrameHeader& header = frame.header;
    const std::lock_guard lock(mutex_);
    if (header.batch <= applied_) return;
    Batch& batch = waiting_[header.batch];
    const auto [entry, isNew] = batch.frames.try_emplace({header.shard, header.n});
    if (!isNew) return;
    const auto known = isOwn_.find(header.shard);
    if (header.records == 0 && (known == isOwn_.end() || known->second)) entry->second = frame;
    const std::size_t bytes = kWaitingFrameBytes + (entry->second ? frame.bytes.size() : 0);
    batch.parts = header.parts;
    batch.bytes += bytes;
    waitingBytes_ += bytes;
    const bool isWhole = batch.frames.size() == batch.parts;
    if (waitingBytes_ > std::min<std::uint64_t>(kWaitingBytesMax, context_.bytesMax)) {
        waiting_.clear();
        waitingBytes_ = 0;
        hasGap_ = true;
    }
    if ((isWhole || hasGap_) && !std::exchange(isScheduled_, true)) start();
}

void ViewFollower::work()
{
    if (ended_) return;
    if (const std::lock_guard lock(mutex_); std::exchange(hasGap_, false)) applied_ = 0;
    Status status = applied_ == 0 || !state_ ? load() : Status{};
    if (status.ok()) status = catchUp();
    failures_ = status.ok() ? 0 : failures_ + 1;
    if (status.ok()) return;
    state_.reset();
    if (status.error().code == Errc::kNoSpace || failures_ == kLoadFailuresMax)
        return context_.publish(status.error());
    strand_.postAfter(kLoadAgainAfter, [this] { work(); });
}

Status ViewFollower::load()
{
    state_.reset();
    FS_TRY(const ControlState known, SingleControlLog::read(context_.disk, context_.directory));
    if (checkpointBytesOf(known, context_.view.stage) > context_.bytesMax)
        return viewTooLarge(context_.bytesMax);
    FS_TRY(StageState loaded,
           readStageState(context_.disk, context_.directory, context_.job, context_.view.stage));
    state_ = std::move(loaded.state);
    std::uint64_t bytes = residentBytesOf(*state_);
    for (const SpilledRows& rows : std::vector(state_->finalRows().spilled())) {
        FS_TRY(const Bytes packed, readRowFile(context_.disk, context_.directory, rows.file));
        if (bytes += packed.size(); bytes > context_.bytesMax) break;
        FS_TRY_STATUS(state_->load(packed, inSlots(rows.slots)));
    }
    if (bytes > context_.bytesMax) return viewTooLarge(context_.bytesMax);
    FS_TRY(awaitsSnapshot_, awaitsSnapshot(loaded.batch, known));
    health_ = readHealth();
    if (!awaitsSnapshot_) publishAll(Update::Kind::kLoaded);
    const std::lock_guard lock(mutex_);
    applied_ = loaded.batch;
    return {};
}

// An empty view would claim that the database's tables are empty.
Result<bool> ViewFollower::awaitsSnapshot(std::uint64_t batch, const ControlState& known) const
{
    if (state_->finalRows().stageCounts().rowsOut > 0
        || std::ranges::none_of(context_.plan.sources, readsDatabaseLog,
                                &sql::SourceTable::options))
        return false;
    if (batch == 0) return true;
    FS_TRY(const Archive archive, Archive::open(context_.disk, context_.directory));
    FS_TRY(const auto last, lastFrameOfStage(context_.view.stage, archive, known));
    return last && sql::outputModeOf(*last) == sql::OutputMode::kHoldBack;
}

Status ViewFollower::catchUp()
{
    const bool awaited = awaitsSnapshot_;
    sql::PageWriter changes;
    std::size_t bytes = 0;
    while (const std::optional<Batch> batch = takeBatch()) {
        FS_TRY_STATUS(apply(*batch, changes));
        if (residentBytesOf(*state_) > context_.bytesMax) return viewTooLarge(context_.bytesMax);
        if (bytes += batch->bytes; bytes < kChangeBytes) continue;
        start();
        break;
    }
    const sql::OutputHealth before = std::exchange(health_, readHealth());
    if (awaited || before.isInError() || health_.isInError()) {
        if (!awaitsSnapshot_) publishAll(Update::Kind::kLoaded);
    } else if (changes.bytes() > 0 || health_.skippedRows != before.skippedRows) {
        context_.publish(Update{Update::Kind::kChanges, changes.take(), health_});
    }
    // The state lists its changed and deleted keys until a checkpoint takes them.
    if (state_->changedKeys() / 2 > state_->keys()) static_cast<void>(state_->packChanges());
    return {};
}

std::optional<ViewFollower::Batch> ViewFollower::takeBatch()
{
    const std::lock_guard lock(mutex_);
    while (!waiting_.empty() && !hasGap_) {
        const auto& [number, batch] = *waiting_.begin();
        const bool isNext = number == applied_ + 1 && batch.frames.size() == batch.parts;
        if (number > applied_ && !isNext) break;
        waitingBytes_ -= batch.bytes;
        auto taken = waiting_.extract(waiting_.begin());
        if (!isNext) continue;
        ++applied_;
        return std::move(taken.mapped());
    }
    isScheduled_ = hasGap_;
    if (hasGap_) start();
    return std::nullopt;
}

Result<bool> ViewFollower::isOwn(ShardId shard)
{
    if (!isOwn_.contains(shard)) {
        FS_TRY(const ControlState known, SingleControlLog::read(context_.disk, context_.directory));
        const std::lock_guard lock(mutex_);
        for (const auto* shards : {&known.assignment.shards, &known.assignment.ended})
            for (const auto& [id, assigned] : *shards)
                isOwn_[id] = assigned.stage == context_.view.stage;
    }
    if (isOwn_.contains(shard)) return isOwn_.at(shard);
    return Error{Errc::kStale, "the control log lacks " + nameOf(shard) + ": try again"};
}

// Must agree with replayStage(), which has produced the state but discards the outputs.
Status ViewFollower::apply(const Batch& batch, sql::PageWriter& changes)
{
    using enum sql::OutputMode;
    const auto run = [&](sql::StageFrame input, const FrameHeader& header) {
        changes.add(stage_.run(*state_, std::move(input), header).rows,
                    stage_.output()->primaryKey);
    };
    FrameHeader last;
    last.eventTimeMs = kNoTime;
    last.timers = sql::kAllTimers;
    for (const auto& [place, frame] : batch.frames) {
        FS_TRY(const bool isWanted, frame ? isOwn(place.first) : false);
        if (!isWanted) continue;
        sql::StageFrame input;
        FS_TRY_STATUS(sql::decodeStageFrame(frame->records, stage_.stage(), input));
        FrameHeader header = frame->header;
        const sql::OutputMode mode = sql::outputModeOf(header);
        last.eventTimeMs = std::max(last.eventTimeMs, header.eventTimeMs);
        sql::setOutputMode(last, std::max(sql::outputModeOf(last), mode));
        if (mode != kHoldBack) awaitsSnapshot_ = false;
        header.timers = 0;
        sql::setOutputMode(header, mode == kDirect ? kDirect : kHoldBack);
        run(std::move(input), header);
    }
    for (bool releases = sql::endsRound(last);
         releases || EntryStore(*state_).nextDue(last.eventTimeMs) != nullptr; releases = false)
        run({{}, kNoTime, last.eventTimeMs}, last);
    return {};
}

sql::OutputHealth ViewFollower::readHealth() const
{
    EntryStore entries(*state_);
    const std::optional<sql::FailureLedger> ledger = stage_.ledgerIn(entries);
    return ledger ? ledger->health() : sql::OutputHealth();
}

void ViewFollower::publishAll(Update::Kind kind) const
{
    if (health_.isInError()) return context_.publish(Update{Update::Kind::kInError, {}, health_});
    sql::PageWriter all;
    stage_.readView(*state_,
                    [&](const sql::RowBatch& rows) { all.add(rows, stage_.output()->primaryKey); });
    context_.publish(Update{kind, all.take(), health_});
}

}  // namespace foreshard
